package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Hash;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Bundles that other replicas have forwarded to this primary. Each replica has a rate limit, because it could
 * forward any old bundle again, which costs a slot and space on all disks.
 */
final class Forwarded {
    /** Per second and replica, unless the settings let a correct replica forward more. */
    static final long MAX_BYTES = 1 << 20;

    private final PbftCore core;
    private final Map<Hash, Bundle> waiting = new LinkedHashMap<>();
    private long waitingBytes;
    private final SortedMap<Integer, Allowance> allowances = new TreeMap<>();
    private final long perSecond;

    Forwarded(PbftCore core) {
        this.core = core;
        long rounds = Math.max(1, 1_000_000_000 / core.config.forwardNanos());
        this.perSecond = Math.max(MAX_BYTES, rounds * core.config.roundBytes());
    }

    /**
     * Takes a bundle for one of the next batches, unless it has crossed its decision on the way.
     *
     * @param next the first slot that the sender had not executed; 0 below revision 4, where time must tell
     */
    void received(int sender, Bundle bundle, long next) {
        Hash digest = bundle.digest();
        Allowance allowance = allowances.computeIfAbsent(sender, s -> new Allowance(perSecond));
        // A backup that waits for an older decision again has no stored reply, or runs release 0.3: it needs a slot.
        boolean settled = next > 0
                ? core.decided.inOrAfterSlot(bundle, next)
                : core.decided.after(
                        bundle,
                        core.now() - core.config.transitNanos(bundle.encoded().length()));
        if (settled
                || waiting.containsKey(digest)
                || !allowance.take(bundle.encoded().length(), core.now())) {
            return;
        }
        waiting.put(digest, bundle);
        waitingBytes += bundle.encoded().length();
        // A backup does not propose them, and they must not fill its heap.
        while (waitingBytes > core.quorums.size() * Math.max(MAX_BYTES, core.config.roundBytes())) {
            remove(waiting.keySet().iterator().next());
        }
    }

    private void remove(Hash digest) {
        Bundle known = waiting.remove(digest);
        waitingBytes -= known == null ? 0 : known.encoded().length();
    }

    boolean any() {
        return !waiting.isEmpty();
    }

    /** Returns {@code own} with as many forwarded bundles as fit in one batch, and removes those here. */
    List<Bundle> with(List<Bundle> own) {
        if (waiting.isEmpty()) {
            return own;
        }
        own.forEach(b -> remove(b.digest()));
        List<Bundle> all = new ArrayList<>(own);
        long size = own.stream().mapToLong(b -> b.encoded().length() + 4L).sum();
        for (Bundle bundle : List.copyOf(waiting.values())) {
            size += bundle.encoded().length() + 4L;
            if (size <= core.limits.batchBytes() || all.isEmpty()) {
                all.add(bundle);
                remove(bundle.digest());
            }
        }
        return all;
    }

    void decided(Batch batch) {
        batch.bundles().forEach(bundle -> remove(bundle.digest()));
    }

    void clear() {
        waiting.clear();
        waitingBytes = 0;
    }
}
