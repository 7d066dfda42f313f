package io.concordat.pbft;

import io.concordat.batch.Bundle;
import io.concordat.pacing.internal.Allowance;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which forwarded bundles the primary passes on to the engine's queue. Each replica has a rate limit, because
 * it could forward any old bundle again, which costs a slot and space on all disks.
 */
final class ForwardFilter {
    /** Per second and replica, unless the settings let a correct replica forward more. */
    static final long MAX_BYTES = 1 << 20;

    private final PbftCore core;
    private final SortedMap<Integer, Allowance> allowances = new TreeMap<>();
    private final long perSecond;

    ForwardFilter(PbftCore core) {
        this.core = core;
        long rounds = Math.max(1, 1_000_000_000 / core.config.forwardNanos());
        this.perSecond = Math.max(MAX_BYTES, rounds * core.config.roundBytes());
    }

    /**
     * Whether the bundle may wait for a batch. It needs none if it has crossed its decision on the way.
     *
     * @param next the first slot that the sender had not executed
     */
    boolean admits(int sender, Bundle bundle, long next) {
        Allowance allowance = allowances.computeIfAbsent(sender, s -> new Allowance(perSecond));
        // A backup that waits for an older decision again has no stored reply, so it needs a slot.
        boolean settled = core.decided.inOrAfterSlot(bundle, next);
        return !settled && allowance.take(bundle.encoded().length(), core.now());
    }
}
