package io.concordat.engine.internal.clocks;

import io.concordat.batch.internal.BatchDate;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.Dates;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The date of the cluster at one node, for all its groups. It keeps the newest {@link Reading} of each peer, and
 * carries it forward by the monotonic clock, so a date costs no message. An offset is a wall clock less this node's
 * monotonic clock, in milliseconds. Thread-safe.
 *
 * <p>Unlike TigerBeetle's primary, a leader never waits for the clocks to agree, because most groups read no date.
 * Under Raft it continues from the last date on which a majority has agreed, and without one it has no date. A date
 * that is carried forward is only as good as the monotonic clock, which NTP slews and a suspension stops. A wall clock
 * drifts together with it, so that is no check. Therefore such a date counts only while:
 *
 * <ul>
 *   <li>some voter's clock shows it. The voters that a leader hears include one with a right clock;
 *   <li>another host has confirmed it lately, by its clock or by its own carried date;
 *   <li>no two such dates have differed since a majority last agreed. Nobody can tell which is right, so the dispute
 *       lasts, and spreads to a voter that has restarted.
 * </ul>
 */
public final class ClusterClock {
    private static final long UNKNOWN = Long.MIN_VALUE;
    /** Readings end, so that all members soon judge by the same voters when one has stopped. */
    private static final long READING_LIFE = 10_000;

    private static final long JUMP = 1_000;
    /** In this time, the fastest slewing moves a carried date by as much as agreeing clocks may differ. */
    private static final long LONGEST_UNCONFIRMED = 60_000;

    private final int self;
    private final Clock clock;
    /** Only looked up. */
    private final Map<Integer, Reading> readings = new ConcurrentHashMap<>();

    private volatile Runnable askPeers = () -> {};
    private volatile long agreed = UNKNOWN;
    /** When another host has last confirmed {@link #agreed}. */
    private volatile long confirmedAt;

    private volatile boolean disputed;
    private volatile long logged = BatchDate.NONE;
    private volatile long lastOwn;
    /** The readings that were asked for until then have been widened by a jump. */
    private volatile long widenedAt = UNKNOWN;

    private long forgotAt; // under this
    private long jumpedAt; // under this
    /** The sum of the jumps since {@link #forgotAt}. */
    private long mayHaveLost; // under this

    /** What the date rests on. */
    public enum Basis {
        TOO_FEW_CLOCKS,
        AGREEING_MAJORITY,
        LAST_AGREED_DATE,
        NO_DATE,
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
        this.jumpedAt = forgotAt;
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

    /** The last agreed date, carried forward, for the peers; {@link BatchDate#NONE} if that does not count. */
    public long agreedMillis() {
        long offset = agreed;
        if (disputed) {
            return Reading.DISPUTED;
        }
        return offset == UNKNOWN || !isConfirmedLately() ? BatchDate.NONE : BatchDate.nearest(now() + offset);
    }

    private boolean isConfirmedLately() {
        return now() - confirmedAt <= LONGEST_UNCONFIRMED;
    }

    /**
     * {@code node} has answered the question that was sent at {@code askedAt}. All values are only its claims.
     *
     * @param agreedMillis its {@link #agreedMillis}, from which a node continues that knows none
     */
    public synchronized void answered(int node, long askedAt, long wallMillis, long agreedMillis) {
        long now = now();
        Reading before = readings.get(node);
        if (askedAt > now || askedAt < forgotAt || (before != null && askedAt < before.askedAt())) {
            return;
        }
        Reading fresh = Reading.of(wallMillis, agreedMillis, askedAt, now);
        Reading reading = askedAt <= jumpedAt ? fresh.afterLosing(mayHaveLost) : fresh;
        readings.put(node, before == null ? reading : reading.after(before));
    }

    /** A connection has ended, perhaps because this host stood still with both its clocks, which shows no jump. */
    public void reconnected(int node) {
        readings.remove(node);
    }

    /** Drops old readings, and notes the date if a majority of {@code voters} agrees on it. */
    public synchronized Standing review(List<Integer> voters, FaultModel faults) {
        long now = now();
        readings.values().removeIf(reading -> now - reading.answeredAt() > READING_LIFE);
        long own = own();
        forgetAfterJump(own);
        VoterClocks clocks = clocksOf(voters, faults, own);
        if (clocks.suffice(faults) && clocks.majorityAgrees()) {
            agreed = clocks.median();
            confirmedAt = now;
            disputed = false;
        } else if (clocks.suffice(faults) && faults == FaultModel.CRASH) {
            takeWord(voters, clocks);
            compareWithPeers(voters, clocks);
        }
        Basis basis = basis(clocks, faults, agreed);
        boolean trusted = basis == Basis.AGREEING_MAJORITY || basis == Basis.LAST_AGREED_DATE;
        return new Standing(basis, trusted ? agreed - own : 0);
    }

    /** A node that was restarted or suspended, or whose date has drifted from all clocks, continues a voter's date. */
    private void takeWord(List<Integer> voters, VoterClocks clocks) {
        if (agreed != UNKNOWN && clocks.refute(Offsets.exactly(agreed))) {
            agreed = UNKNOWN;
        }
        if (agreed == UNKNOWN) {
            agreed = wordsOf(voters, clocks)
                    .mapToLong(word -> word.guess(lastOwn))
                    .findFirst()
                    .orElse(UNKNOWN);
        }
    }

    private void compareWithPeers(List<Integer> voters, VoterClocks clocks) {
        disputed |= readingsOf(voters).anyMatch(Reading::disputes);
        if (agreed != UNKNOWN) {
            Offsets date = Offsets.exactly(agreed);
            disputed |= isCredible(date, clocks) && wordsOf(voters, clocks).anyMatch(date::differsFrom);
            if (readingsOf(voters).anyMatch(reading -> reading.confirms(date))) {
                confirmedAt = now();
            }
        }
    }

    private Stream<Reading> readingsOf(List<Integer> voters) {
        return voters.stream().flatMap(node -> Stream.ofNullable(readings.get(node)));
    }

    /** The dates that other voters call agreed, as far as they are credible. */
    private Stream<Offsets> wordsOf(List<Integer> voters, VoterClocks clocks) {
        return readingsOf(voters)
                .flatMap(reading -> Stream.ofNullable(reading.word()))
                .filter(word -> isCredible(word, clocks));
    }

    private boolean isCredible(Offsets date, VoterClocks clocks) {
        return clocks.confirm(date) && now() + date.most() + Offsets.AGREEMENT >= logged;
    }

    /** Null while this node has the clocks of too few {@code voters}, or no date follows from them. */
    public @Nullable Dates dates(List<Integer> voters, FaultModel faults) {
        return dates(voters, faults, () -> null);
    }

    /** As above, but null only for too few clocks. Without an agreed date, the present is {@link BatchDate#NONE}. */
    @Nullable
    Dates datesOrNone(List<Integer> voters, FaultModel faults) {
        return dates(voters, faults, () -> GroupClock.UNDATED);
    }

    /**
     * For an engine revision in which a batch needs a date. Without an agreed one, this takes the earliest clock that
     * the log does not refute, because a timer that runs early cannot be undone.
     */
    @Nullable
    Dates datesOrGuess(List<Integer> voters, FaultModel faults) {
        return dates(
                voters,
                faults,
                () -> Dates.exactly(BatchDate.nearest(
                        now() + clocksOf(voters, faults, own()).earliestSince(logged - now()))));
    }

    private @Nullable Dates dates(List<Integer> voters, FaultModel faults, Supplier<@Nullable Dates> withoutDate) {
        long now = now();
        long own = BatchDate.nearest(clock.wallMillis()) - now;
        if (own - lastOwn > JUMP) {
            forgetAfterJump(own);
        }
        long carried = agreed;
        VoterClocks clocks = clocksOf(voters, faults, own);
        Basis basis = basis(clocks, faults, carried);
        if (basis == Basis.TOO_FEW_CLOCKS) {
            return null;
        } else if (basis == Basis.NO_DATE) {
            return withoutDate.get();
        }
        Invariant.check(
                basis != Basis.LAST_AGREED_DATE || faults == FaultModel.CRASH,
                "a date was carried forward where backups cannot check it");
        long present = now + (basis == Basis.LAST_AGREED_DATE ? carried : clocks.median());
        return new Dates(BatchDate.nearest(present), now + clocks.earliest(faults), now + clocks.latest(faults));
    }

    /**
     * The monotonic clock stands still while a machine is suspended, so the readings and the agreed date are behind
     * afterwards. The only sign is a forward jump of the wall clock. A clock that keeps jumping must not keep this node
     * from leading under Raft, so further jumps only widen the readings. PBFT does not use those, because it takes the
     * median even of clocks that differ, and can replace a primary that waits.
     */
    private synchronized void forgetAfterJump(long own) {
        long jump = own - lastOwn;
        if (jump > JUMP) {
            agreed = UNKNOWN;
            jumpedAt = now();
            if (jumpedAt - forgotAt >= READING_LIFE) {
                forgotAt = jumpedAt;
                mayHaveLost = 0;
                readings.clear();
                askPeers.run();
            } else {
                mayHaveLost += jump;
                widenedAt = jumpedAt;
                readings.replaceAll((node, reading) -> reading.afterLosing(jump));
            }
        }
        // Last, because other threads take no lock unless they see a jump.
        lastOwn = own;
    }

    private VoterClocks clocksOf(List<Integer> voters, FaultModel faults, long own) {
        List<Offsets> heard = new ArrayList<>(voters.size());
        for (int node : voters) {
            Reading reading = readings.get(node);
            if (node == self) {
                heard.add(Offsets.exactly(own));
            } else if (reading != null && (faults == FaultModel.CRASH || reading.askedAt() > widenedAt)) {
                heard.add(reading.clock());
            }
        }
        long carried = agreed;
        return new VoterClocks(heard, voters.size(), own, carried == UNKNOWN ? own : carried);
    }

    private Basis basis(VoterClocks clocks, FaultModel faults, long carried) {
        if (!clocks.suffice(faults)) {
            return Basis.TOO_FEW_CLOCKS;
        } else if (clocks.majorityAgrees()) {
            return Basis.AGREEING_MAJORITY;
        } else if (faults == FaultModel.BYZANTINE) {
            // Backups could not check a date that the primary has carried forward.
            return Basis.DIFFERING_CLOCKS;
        }
        return carried != UNKNOWN && !disputed && isConfirmedLately() && isCredible(Offsets.exactly(carried), clocks)
                ? Basis.LAST_AGREED_DATE
                : Basis.NO_DATE;
    }
}
