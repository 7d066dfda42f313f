package io.concordat.engine.internal.handover;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreTransfer;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fetches the base of the newest epoch: the snapshot of the state before its first entry. If the voters have removed
 * it, fetches a later snapshot. It tries until it has succeeded or is abandoned. Confined to the group's loop.
 */
public final class BaseFetch {
    private static final Logger LOG = Logs.of(BaseFetch.class);

    /** In this time voters with different states find that out, and take their offers back. */
    private static final long SECOND_OFFER_NANOS = 3_000_000_000L;

    /** For a transfer that rests on one sender. It doubles each time it is used up, so that a large state arrives. */
    private static final long FIRST_TURN_NANOS = 30_000_000_000L;

    private static final long ASK_AGAIN_NANOS = 1_000_000_000L;

    private final LogTail boundary;
    private final SnapshotOffers offers;
    private final EpochLinks links;
    private final SnapshotFetch.Context context;
    private final SnapshotStore store;
    private final LaterOffers later;
    private final Consumer<EntrySnapshot> done;
    private @Nullable SnapshotFetch fetch;
    private @Nullable Long offeredAt;

    /** The offer that is being fetched under PBFT. Its proof does not cover the manifest, so it may lead nowhere. */
    private LaterOffers.@Nullable Proved doubted;

    private long turnNanos = FIRST_TURN_NANOS;
    private long startedAt;
    private long askedAt;
    private @Nullable String lastFailure;

    /** {@code done} gets the snapshot when it is verified and durable. */
    public BaseFetch(
            LaterOffers later,
            EpochLinks links,
            SnapshotFetch.Context context,
            SnapshotStore store,
            Consumer<EntrySnapshot> done) {
        EpochHistory history = later.history();
        this.later = later;
        this.boundary = history.boundary(history.epoch());
        this.offers = new SnapshotOffers(history);
        this.links = links;
        this.context = context;
        this.store = store;
        this.done = done;
    }

    /** Later snapshots are chosen here, not when they arrive, so that the fastest voter does not always win. */
    public void tick() {
        long now = context.clock().monotonicNanos();
        if (doubted != null && now - startedAt > turnNanos && later.hasRival(doubted)) {
            turnNanos *= 2;
            endFetch();
        }
        if (fetch == null || (doubted != null && now - askedAt >= ASK_AGAIN_NANOS)) {
            // Also if there is an offer: a faulty voter could otherwise be the only one that is ever heard.
            askedAt = now;
            links.connected().forEach(node -> links.send(node, new EpochMessage.AskOffers()));
        }
        LaterOffers.Proved offer = fetch == null ? later.take() : null;
        if (offer != null) {
            List<Integer> sources = Stream.concat(Stream.of(offer.sender()), links.connected().stream())
                    .distinct()
                    .toList();
            doubted = later.history().roster().byzantine() ? offer : null;
            startedAt = now;
            start(offer.id(), sources, offer.records());
        }
    }

    public void received(int node, EpochMessage.Offers offered) {
        offers.put(node, offered.snapshots());
        SnapshotOffers.Choice choice = fetch == null || doubted != null
                ? offers.best(id -> id.position().equals(boundary))
                : null;
        if (choice == null) {
            offeredAt = null;
            return;
        }
        long now = context.clock().monotonicNanos();
        offeredAt = offeredAt == null ? now : offeredAt;
        if (offers.undisputed(choice, links.connected()) || now - offeredAt > SECOND_OFFER_NANOS) {
            endFetch();
            start(choice.id(), choice.sourcesAmong(links.connected()), List.of());
        }
    }

    public void received(int node, EpochMessage.LaterOffer offered) {
        later.put(node, offered);
    }

    private void start(SnapshotId id, List<Integer> sources, List<RecordOp.Put> proof) {
        fetch = new SnapshotFetch(context, store, id, sources, outcome -> ended(outcome, proof));
        fetch.start();
    }

    public void received(int node, SnapshotMessage piece) {
        if (fetch != null) {
            fetch.received(node, piece);
        }
    }

    private void ended(Event outcome, List<RecordOp.Put> proof) {
        if (outcome instanceof Event.SnapshotReady ready) {
            done.accept(new EntrySnapshot(ready.mark(), proof));
        } else if (outcome instanceof Event.SnapshotFailed failed) {
            LOG.warn(
                    "the transfer of the snapshot at index {} has failed, and begins again: {}",
                    failed.id().index(),
                    failed.reason());
            lastFailure = failed.reason();
            offers.clear();
            fetch = null;
            doubted = null;
        }
    }

    private void endFetch() {
        abandon();
        fetch = null;
        doubted = null;
    }

    public void abandon() {
        if (fetch != null) {
            fetch.abandon();
        }
    }

    /** Ends with the epoch whose snapshot is fetched. */
    public EpochHistory history() {
        return later.history();
    }

    /** See {@link SnapshotFetch#storeTransfer}. */
    public @Nullable StoreTransfer storeTransfer() {
        return fetch == null ? null : fetch.storeTransfer();
    }

    /** For operators. */
    public String progress() {
        String step = fetch == null
                ? "it waits for offers of the snapshot at " + boundary.index()
                : "it has fetched " + fetch.progress();
        return lastFailure == null ? step : step + "; the last transfer has failed: " + lastFailure;
    }
}
