package io.concordat.engine.internal.epoch;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.SnapshotMark;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the base of the newest epoch: the snapshot of the state before its first entry. It tries until it has
 * succeeded or is abandoned. Confined to the group's loop.
 */
public final class BaseFetch {
    private static final Logger LOG = LoggerFactory.getLogger(BaseFetch.class);

    private final LogTail boundary;
    private final SnapshotOffers offers;
    private final EpochLinks links;
    private final SnapshotFetch.Context context;
    private final SnapshotStore store;
    private final Consumer<SnapshotMark> done;
    private @Nullable SnapshotFetch fetch;

    /** {@code done} gets the base when it is verified and durable. */
    public BaseFetch(
            EpochHistory history,
            EpochLinks links,
            SnapshotFetch.Context context,
            SnapshotStore store,
            Consumer<SnapshotMark> done) {
        this.boundary = history.boundary(history.epoch());
        this.offers = new SnapshotOffers(history);
        this.links = links;
        this.context = context;
        this.store = store;
        this.done = done;
    }

    public void tick() {
        if (fetch == null) {
            links.connected().forEach(node -> links.send(node, new EpochMessage.AskOffers()));
        }
    }

    public void received(int node, EpochMessage.Offers offered) {
        offers.put(node, offered.snapshots());
        SnapshotOffers.Choice choice =
                fetch == null ? offers.best(id -> id.position().equals(boundary)) : null;
        if (choice != null) {
            fetch = new SnapshotFetch(context, store, choice.id(), choice.sourcesAmong(links.connected()), this::ended);
            fetch.start();
        }
    }

    public void received(int node, SnapshotMessage piece) {
        if (fetch != null) {
            fetch.received(node, piece);
        }
    }

    private void ended(Event outcome) {
        if (outcome instanceof Event.SnapshotReady ready) {
            done.accept(ready.mark());
        } else if (outcome instanceof Event.SnapshotFailed failed) {
            LOG.warn("the snapshot at {} is fetched again: {}", boundary.index(), failed.reason());
            offers.clear();
            fetch = null;
        }
    }

    public void abandon() {
        if (fetch != null) {
            fetch.abandon();
        }
    }

    /** For operators. */
    public String progress() {
        return fetch == null
                ? "it waits for offers of the snapshot at " + boundary.index()
                : "it has fetched " + fetch.progress();
    }
}
