package io.concordat.engine.internal.order.clocks;

import io.concordat.batch.internal.BatchDate;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.Dates;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The date of the cluster at one node, for all its groups. It keeps the newest {@link Reading} of each peer, and
 * carries it forward by the monotonic clock, so a date costs no message. An offset is a wall clock less this node's
 * monotonic clock, in milliseconds. Thread-safe.
 *
 * <p>Unlike TigerBeetle's primary, a leader never waits for the clocks to agree, because most groups read no date.
 * Under Raft it continues from the last date on which a majority has agreed. Without one it takes the earliest clock
 * that the log does not refute, because a timer that runs early cannot be undone.
 */
public final class ClusterClock {
    private static final long UNKNOWN = Long.MIN_VALUE;
    /** Readings end, so that all members soon judge by the same voters when one has stopped. */
    private static final long READING_LIFE = 10_000;

    private static final long JUMP = 1_000;

    private final int self;
    private final Clock clock;
    /** Only looked up. */
    private final Map<Integer, Reading> readings = new ConcurrentHashMap<>();

    private volatile Runnable askPeers = () -> {};
    private volatile long agreed = UNKNOWN;
    private volatile long logged = BatchDate.NONE;
    private volatile long lastOwn;
    private long forgotAt; // under this

    /** What the date rests on. */
    public enum Basis {
        TOO_FEW_CLOCKS,
        AGREEING_MAJORITY,
        LAST_AGREED_DATE,
        EARLIEST_CLOCK,
        DIFFERING_CLOCKS
    }

    /**
     * {@code aheadMillis}: how far the cluster's date is ahead of this node's wall clock; 0 unless a majority has
     * agreed on that date, because otherwise this clock may be the right one.
     */
    public record Standing(Basis basis, long aheadMillis) {}

    public ClusterClock(int self, Clock clock) {
        this.self = self;
        this.clock = clock;
        this.lastOwn = own();
        this.forgotAt = now() - READING_LIFE;
    }

    /** {@code ask} runs when new readings are needed at once. It is called under a lock, and must not block. */
    public void askWith(Runnable ask) {
        askPeers = ask;
    }

    /** A log of this node holds this date of the cluster, so a clock that shows an earlier one is wrong. */
    public synchronized void logged(long millis) {
        logged = Math.max(logged, millis);
    }

    /** The monotonic clock in milliseconds. */
    public long now() {
        return Math.floorDiv(clock.monotonicNanos(), 1_000_000);
    }

    private long own() {
        return BatchDate.nearest(clock.wallMillis()) - now();
    }

    /** The last agreed date, carried forward; {@link BatchDate#NONE} if there has been none. */
    public long agreedMillis() {
        long offset = agreed;
        return offset == UNKNOWN ? BatchDate.NONE : BatchDate.nearest(now() + offset);
    }

    /**
     * {@code node} has answered the question that was sent at {@code askedAt}. All values are only its claims.
     *
     * @param agreedMillis its {@link #agreedMillis}, from which a node continues that was restarted or suspended
     */
    public synchronized void answered(int node, long askedAt, long wallMillis, long agreedMillis) {
        long now = now();
        Reading before = readings.get(node);
        if (askedAt > now || askedAt < forgotAt || (before != null && askedAt < before.askedAt())) {
            return;
        }
        Reading reading = Reading.of(BatchDate.nearest(wallMillis), askedAt, now);
        readings.put(node, before == null ? reading : reading.after(before));
        // A suspended node has lost time, and none gains any, so the later date is the better one.
        if (BatchDate.isDate(agreedMillis) && agreedMillis - now - JUMP > agreed) {
            agreed = agreedMillis - now;
        }
    }

    /** Drops old readings, and notes the date if a majority of {@code voters} agrees on it. */
    public synchronized Standing review(List<Integer> voters, FaultModel faults) {
        long now = now();
        readings.values().removeIf(reading -> now - reading.answeredAt() > READING_LIFE);
        long own = own();
        forgetAfterJump(own);
        VoterClocks clocks = clocksOf(voters, own);
        Basis basis = basis(clocks, faults);
        if (basis == Basis.AGREEING_MAJORITY) {
            agreed = clocks.median(own);
        }
        boolean trusted = basis == Basis.AGREEING_MAJORITY || basis == Basis.LAST_AGREED_DATE;
        return new Standing(basis, trusted ? offset(basis, clocks, own) - own : 0);
    }

    /** Null while this node has the clocks of too few {@code voters}. */
    public @Nullable Dates dates(List<Integer> voters, FaultModel faults) {
        long now = now();
        long own = BatchDate.nearest(clock.wallMillis()) - now;
        if (own - lastOwn > JUMP) {
            forgetAfterJump(own);
        }
        VoterClocks clocks = clocksOf(voters, own);
        Basis basis = basis(clocks, faults);
        return basis == Basis.TOO_FEW_CLOCKS
                ? null
                : new Dates(
                        BatchDate.nearest(now + offset(basis, clocks, own)),
                        now + clocks.earliest(faults),
                        now + clocks.latest(faults));
    }

    /**
     * The monotonic clock stands still while a machine is suspended, so the readings are behind afterwards. The only
     * sign is a forward jump of the wall clock. A clock that keeps jumping must not keep this node without a date.
     */
    private synchronized void forgetAfterJump(long own) {
        boolean jumped = own - lastOwn > JUMP;
        lastOwn = own;
        if (jumped && now() - forgotAt >= READING_LIFE) {
            forgotAt = now();
            readings.clear();
            askPeers.run();
        }
    }

    private VoterClocks clocksOf(List<Integer> voters, long own) {
        long[] heard = new long[voters.size()];
        int count = 0;
        for (int node : voters) {
            Reading reading = readings.get(node);
            if (node == self) {
                heard[count++] = own;
            } else if (reading != null) {
                heard[count++] = reading.offset(own);
            }
        }
        return new VoterClocks(Arrays.copyOf(heard, count), voters.size());
    }

    private Basis basis(VoterClocks clocks, FaultModel faults) {
        if (!clocks.suffice(faults)) {
            return Basis.TOO_FEW_CLOCKS;
        } else if (clocks.majorityAgrees()) {
            return Basis.AGREEING_MAJORITY;
        } else if (faults == FaultModel.BYZANTINE) {
            // Backups could not check a date that the primary has carried forward.
            return Basis.DIFFERING_CLOCKS;
        }
        return agreed == UNKNOWN ? Basis.EARLIEST_CLOCK : Basis.LAST_AGREED_DATE;
    }

    private long offset(Basis basis, VoterClocks clocks, long own) {
        return switch (basis) {
            case LAST_AGREED_DATE -> agreed;
            case EARLIEST_CLOCK -> clocks.earliestSince(logged - now());
            default -> clocks.median(own);
        };
    }
}
