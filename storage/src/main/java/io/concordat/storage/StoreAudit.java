package io.concordat.storage;

import io.concordat.api.DurableStore;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.store.ProgressStream;
import io.concordat.engine.internal.state.store.StoreEntries;
import io.concordat.engine.internal.state.store.StoreTotals;
import io.concordat.storage.internal.store.StoppedStores;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

/** Compares one group's durable store with the digests in its stored states. */
final class StoreAudit {
    private static final String DIFFERS = "its entries do not give the digest that the members have agreed on";

    private final StoppedStores stores;
    private final StoreCheckpoints names;
    private final SnapshotStore snapshots;
    private final boolean keyed;
    private final IntConsumer percent;
    private final Set<Path> checked = new HashSet<>();
    private final Map<Path, IOException> damage = new LinkedHashMap<>();
    private boolean unread;

    /** {@code keyed}: whether the store is known to be a keyed one. Only its own code can read another. */
    StoreAudit(
            StoppedStores stores, StoreCheckpoints names, SnapshotStore snapshots, boolean keyed, IntConsumer percent) {
        this.stores = stores;
        this.names = names;
        this.snapshots = snapshots;
        this.keyed = keyed;
        this.percent = percent;
    }

    /** A replay from the first entry begins with this checkpoint. */
    void checkOrigin() throws IOException {
        Path origin = stores.find(names.origin());
        if (origin != null) {
            compare(origin, new StoreTotals().summary());
        }
    }

    /**
     * Returns false if the group's store is here, and lacks its part of {@code state}. That alone is no damage, because
     * the member may have rebuilt the store from another state.
     *
     * @param folder the folder of the group's snapshots
     */
    boolean check(Manifest state, Path folder) throws IOException {
        DurableStore.Summary agreed = state.store();
        if (agreed == null) {
            return true;
        }
        InputStream restored = snapshots.restoredContent(state.index(), agreed);
        Path checkpoint = stores.find(names.name(state.index(), agreed));
        if (restored != null) {
            compareRestored(restored, agreed, folder);
        } else if (checkpoint != null) {
            compare(checkpoint, agreed);
        } else {
            unread = true;
            return stores.find(names.origin()) == null;
        }
        return true;
    }

    private void compare(Path checkpoint, DurableStore.Summary agreed) {
        try {
            if (checked.add(checkpoint) && !StoppedStores.matches(checkpoint, agreed, percent)) {
                throw new IOException(DIFFERS);
            }
        } catch (IOException e) {
            damage.put(checkpoint, e);
        }
    }

    private void compareRestored(InputStream content, DurableStore.Summary agreed, Path folder) {
        try {
            if (!StoreEntries.match(new ProgressStream(content, agreed.bytes(), percent), agreed)) {
                unread = true;
                if (keyed) {
                    throw new IOException("in the files restored-*, " + DIFFERS);
                }
            }
        } catch (IOException e) {
            damage.put(folder, e);
        }
    }

    /** By folder. */
    Map<Path, IOException> damage() {
        return damage;
    }

    /** Whether the store's part of a state was not found, or has an unknown format. */
    boolean hasUnread() {
        return unread;
    }
}
