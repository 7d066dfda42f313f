package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Hash;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Bundles that other replicas have forwarded to this primary. Each replica has a rate limit, because it could
 * forward any old bundle again, which costs a slot and space on all disks.
 */
final class Forwarded {
    /** Per second and replica. Correct replicas use half of it, so that none of their bundles is dropped. */
    static final long MAX_BYTES = 1 << 20;

    private static final int MAX_EXECUTED = 4_096;

    private final PbftCore core;
    private final Map<Hash, Bundle> waiting = new LinkedHashMap<>();
    private long waitingBytes;
    private final SortedMap<Integer, Allowance> allowances = new TreeMap<>();
    /** When the last bundles were executed. */
    private final Map<Hash, Execution> executed = new LinkedHashMap<>();

    private record Execution(long at, Set<Integer> ignored) {}

    Forwarded(PbftCore core) {
        this.core = core;
    }

    /** Takes a bundle for one of the next batches. */
    void received(int sender, Bundle bundle) {
        Hash digest = bundle.digest();
        Allowance allowance = allowances.computeIfAbsent(sender, s -> new Allowance(MAX_BYTES));
        // Half of the time for which others do not forward an executed bundle (see PendingRequests.ignored).
        boolean settled = executedWithin(digest, core.config.forwardAfterNanos() / 2);
        if (settled
                || mayBeLate(sender, bundle)
                || waiting.containsKey(digest)
                || !allowance.take(bundle.encoded().length(), core.now())) {
            return;
        }
        waiting.put(digest, bundle);
        waitingBytes += bundle.encoded().length();
        // A backup does not propose them, and they must not fill its heap.
        while (waitingBytes > core.quorums.size() * MAX_BYTES) {
            remove(waiting.keySet().iterator().next());
        }
    }

    /**
     * A large bundle can wait in a queue until long after its execution. So each replica's first copy since then is
     * ignored. One whose client really asks again sends the next before its timeout.
     */
    private boolean mayBeLate(int sender, Bundle bundle) {
        Execution known = executed.get(bundle.digest());
        return known != null
                && PendingRequests.isLarge(bundle)
                && known.ignored().add(sender);
    }

    boolean executedWithin(Hash digest, long nanos) {
        Execution known = executed.get(digest);
        return known != null && core.now() - known.at() < nanos;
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

    void executed(Batch batch) {
        for (Bundle bundle : batch.bundles()) {
            Hash digest = bundle.digest();
            remove(digest);
            executed.remove(digest);
            executed.put(
                    digest,
                    new Execution(
                            core.now(), PendingRequests.isLarge(bundle) ? new TreeSet<>() : Collections.emptySet()));
        }
        while (executed.size() > MAX_EXECUTED) {
            executed.remove(executed.keySet().iterator().next());
        }
    }

    void clear() {
        waiting.clear();
        waitingBytes = 0;
    }
}
