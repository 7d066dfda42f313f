package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the values that writes do not keep up to date: the fingerprint of a machine's own structure, or the state hash.
 * Each may cost a full pass, so their distance grows with that cost.
 *
 * <p>Members must choose equal indexes. They take the last batch of an idle group, and the first batch in each period
 * of cluster time. Periods are powers of two, so a fast member has all indexes of a slow one. Confined to the applying
 * loop.
 */
final class StateSamples {
    private static final long SHORTEST_PERIOD_NANOS = 1L << 30;
    /** After a sample, so many times its duration pass without another one of its kind. */
    private static final int REST = 32;

    private final Clock clock;
    private final StateHasher hasher;
    private final FingerprintComparison comparison;
    private final Supplier<@Nullable FrozenGroup> state;
    private final Function<FrozenGroup, Long> value;
    private volatile long costNanos;
    private volatile boolean busy;

    /** How often the state was replaced. */
    private final AtomicInteger replacements = new AtomicInteger();

    private long clusterNanos;
    private long periodicAt;
    private long idleAt;
    private long sampledIndex;
    private long indexAtTick;

    /** {@code state} gives null if there is nothing to sample. */
    StateSamples(
            Clock clock,
            StateHasher hasher,
            FingerprintComparison comparison,
            Supplier<@Nullable FrozenGroup> state,
            Function<FrozenGroup, Long> value) {
        this.clock = clock;
        this.hasher = hasher;
        this.comparison = comparison;
        this.state = state;
        this.value = value;
        this.periodicAt = clock.monotonicNanos();
        this.idleAt = periodicAt;
    }

    void executed(long index, long effectiveNanos, boolean wanted) {
        long period = Math.max(SHORTEST_PERIOD_NANOS, 4 * Long.highestOneBit(REST * costNanos));
        boolean due = effectiveNanos / period != clusterNanos / period;
        clusterNanos = effectiveNanos;
        // Cluster time passes faster while a log is replayed, so the local clock sets a bound too.
        if (wanted && due && rested(periodicAt)) {
            periodicAt = sample(index);
        }
    }

    /** Once a second, until it returns true: then the state at {@code index} has its sample. */
    boolean tick(long index) {
        if (index == indexAtTick && index != sampledIndex && rested(idleAt)) {
            idleAt = sample(index);
        }
        indexAtTick = index;
        return index == sampledIndex;
    }

    /** A sample of the old state may be under way at the same index. */
    void replaced() {
        replacements.incrementAndGet();
        sampledIndex = 0;
    }

    private boolean rested(long since) {
        return !busy && clock.monotonicNanos() - since >= REST * costNanos;
    }

    /** Returns when it began. */
    private long sample(long index) {
        long began = clock.monotonicNanos();
        sampledIndex = index;
        FrozenGroup frozen = state.get();
        comparison.exists(frozen != null);
        int replaced = replacements.get();
        if (frozen != null) {
            busy = true;
            hasher.hash(frozen, value, taken -> {
                if (taken != null && replaced == replacements.get()) {
                    comparison.own(index, taken);
                }
                // One pause of the process must not end the comparison for hours, so the estimate grows in steps.
                long most = Math.max(SHORTEST_PERIOD_NANOS / REST, 4 * costNanos);
                costNanos = Math.min(most, clock.monotonicNanos() - began);
                busy = false;
            });
        }
        return began;
    }
}
