package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Hash;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The last decided bundles, so that a copy that crosses its decision is not ordered again. */
final class DecidedBundles {
    private static final int MOST = 4_096;
    private static final int LEAST = 64;
    /** An entry takes about a sixth of this. */
    private static final int CACHE_BYTES_PER_ENTRY = 1_024;

    /** The slot of each. */
    private final Map<Hash, Long> decisions = new LinkedHashMap<>();

    private long applied;

    void add(Batch batch) {
        Long slot = batch.index();
        for (Bundle bundle : batch.bundles()) {
            decisions.remove(bundle.digest());
            decisions.put(bundle.digest(), slot);
        }
        while (decisions.size() > MOST) {
            decisions.remove(decisions.keySet().iterator().next());
        }
    }

    void applied(long index) {
        applied = Math.max(applied, index);
    }

    /** Forgets executed bundles beyond the group's part of the heap. A late copy of one only costs a slot. */
    void trim(int cacheBytes) {
        int most = Math.max(LEAST, cacheBytes / CACHE_BYTES_PER_ENTRY);
        Iterator<Long> oldest = decisions.values().iterator();
        while (decisions.size() > most && oldest.next() <= applied) {
            oldest.remove();
        }
    }

    /** Whether the state machine will still execute the bundle, and so answer whoever waits for it. */
    boolean awaitsExecution(Bundle bundle) {
        return inOrAfterSlot(bundle, applied + 1);
    }

    boolean inOrAfterSlot(Bundle bundle, long index) {
        Long slot = decisions.get(bundle.digest());
        return slot != null && slot >= index;
    }
}
