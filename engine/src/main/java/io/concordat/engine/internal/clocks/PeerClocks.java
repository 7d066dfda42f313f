package io.concordat.engine.internal.clocks;

import io.concordat.change.internal.DateTolerance;
import io.concordat.change.internal.LocalOverrides;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.Logs;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * How far the clocks of leaders are from this node's, over all groups, and whose clock seems wrong. Thread-safe.
 *
 * <p>A date that is an hour behind may come from a wrong clock or from an old batch. The two differ in what follows: a
 * wrong clock keeps its offset, while old batches arrive faster than they were made, and then fresh ones follow. So a
 * large offset counts only when a batch that arrives at least a second later has about the same one.
 */
public final class PeerClocks {
    /** Smaller offsets cause no warning. The alert rule has the same value. */
    private static final long LARGE_MILLIS = 5_000;

    private static final long CONFIRMING_MILLIS = 1_000;

    /** An offset counts for so long, and a warning is not repeated sooner. */
    private static final long MEMORY_MILLIS = 600_000;

    /** About 30,000 years. The date of a malicious primary must not make a difference overflow. */
    private static final long MOST_MILLIS = 1_000_000_000_000_000L;

    private static final String CURE = " Correct the wrong clock, because state machines get their date from leaders.";

    private final Clock clock;
    private final Consumer<String> warn;

    // All by node.
    private final Map<Integer, Sample> offsets = new TreeMap<>();
    private final Map<Integer, Sample> unconfirmed = new TreeMap<>();
    /** Refusals that no decided batch has explained yet. */
    private final Map<Integer, Sample> refusals = new TreeMap<>();

    private final Map<String, Long> warnedAt = new TreeMap<>();
    private long wallAheadOfMonotonic;
    private volatile boolean warnedOfUncheckedDate;

    /** Of a node that exports the offsets. */
    public interface Facts {
        PeerClocks clocks();
    }

    /** {@code offset}: a date less this node's clock. {@code at}: monotonic. Both are milliseconds. */
    private record Sample(long offset, long at) {}

    private enum Suspect {
        OWN,
        PEER,
        EITHER
    }

    public PeerClocks(Clock clock) {
        this(clock, Logs.of(PeerClocks.class)::warn);
    }

    PeerClocks(Clock clock, Consumer<String> warn) {
        this.clock = clock;
        this.warn = warn;
    }

    /** Of the leaders of the last ten minutes, the offset of the one that is furthest off; positive if it is ahead. */
    public synchronized long largestOffsetMillis() {
        long now = now();
        return offsets.values().stream()
                .filter(sample -> now - sample.at < MEMORY_MILLIS)
                .map(Sample::offset)
                .max(Comparator.comparingLong(Math::abs))
                .orElse(0L);
    }

    /**
     * The newest batch of a group is decided.
     *
     * @param leader 0 if this node leads
     * @param toleranceMillis within which a quorum has found that date; or {@link DateTolerance#OFF}
     */
    public synchronized void decided(int leader, long dateMillis, long toleranceMillis) {
        Sample sample = sample(dateMillis);
        boolean tolerated = Math.abs(sample.offset) <= toleranceMillis;
        refusals.remove(leader);
        if (tolerated && toleranceMillis != DateTolerance.OFF) {
            // This node agrees with a quorum, and has not agreed with those primaries.
            refusals.forEach((primary, refused) -> report(primary, refused, Suspect.PEER));
            refusals.clear();
        }
        if (leader != 0 && confirmsLargeOffset(leader, sample)) {
            report(leader, sample, tolerated ? suspect(leader, sample) : Suspect.OWN);
        }
    }

    /** This backup does not vote for a proposal of {@code primary}. */
    public synchronized void refused(int primary, long dateMillis, long toleranceMillis) {
        Sample sample = sample(dateMillis);
        refusals.put(primary, sample);
        if (isDue("refusal of " + primary, sample.at)) {
            warn.accept("This node refuses a proposal of node " + primary + ": its date "
                    + Instant.ofEpochMilli(dateMillis) + " is " + distance(sample) + " this node's clock, and "
                    + DateTolerance.KEY + " is " + toleranceMillis / 1_000 + " s. One of the two clocks is wrong"
                    + (sample.offset < 0 ? ", or the proposal has arrived that late" : "")
                    + ". If the group stands still, correct the clocks, or restart the members with a larger "
                    + LocalOverrides.PREFIX + DateTolerance.KEY + " in node.toml.");
        }
        Suspect suspect = suspect(primary, sample);
        if (confirmsLargeOffset(primary, sample) && suspect != Suspect.EITHER) {
            report(primary, sample, suspect);
        }
    }

    /** A state machine has read a date that a PBFT primary could choose freely. */
    public void uncheckedDateRead(String group) {
        if (!warnedOfUncheckedDate) {
            warnOfUncheckedDate(group);
        }
    }

    private synchronized void warnOfUncheckedDate(String group) {
        if (!warnedOfUncheckedDate) {
            warnedOfUncheckedDate = true;
            warn.accept("The state machine of group " + group + " reads the date, which a malicious primary can choose"
                    + " freely. To bound that, run `concordat config set " + DateTolerance.KEY + " "
                    + DateTolerance.RECOMMENDED + "`. See docs/use/dates.md.");
        }
    }

    private long now() {
        return Math.floorDiv(clock.monotonicNanos(), 1_000_000);
    }

    private Sample sample(long dateMillis) {
        long wall = clock.wallMillis();
        long now = now();
        // If this node's clock was set, the earlier offsets would blame the wrong node.
        if (Math.abs(wall - now - wallAheadOfMonotonic) > LARGE_MILLIS) {
            offsets.clear();
            unconfirmed.clear();
            refusals.clear();
        }
        wallAheadOfMonotonic = wall - now;
        return new Sample(Math.max(-MOST_MILLIS, Math.min(MOST_MILLIS, dateMillis)) - wall, now);
    }

    /** Notes the sample. */
    private boolean confirmsLargeOffset(int node, Sample sample) {
        if (Math.abs(sample.offset) <= LARGE_MILLIS) {
            unconfirmed.remove(node);
            offsets.put(node, sample);
            return false;
        }
        Sample before = unconfirmed.get(node);
        long passed = before == null ? 0 : sample.at - before.at;
        if (before != null && passed < CONFIRMING_MILLIS) {
            // A refused proposal that has confirmed the offset may be decided a moment later.
            return before.equals(offsets.get(node)) && Math.abs(sample.offset - before.offset) <= LARGE_MILLIS;
        }
        unconfirmed.put(node, sample);
        if (before == null
                || Math.abs(sample.offset - before.offset) > Math.min(passed / 2, Math.abs(sample.offset) / 10)) {
            return false;
        }
        offsets.put(node, sample);
        return true;
    }

    /** Each other leader is a witness for the clock with which it agrees. */
    private Suspect suspect(int node, Sample sample) {
        int forOwn = 0;
        for (Map.Entry<Integer, Sample> witness : offsets.entrySet()) {
            Sample other = witness.getValue();
            if (witness.getKey() != node && sample.at - other.at < MEMORY_MILLIS) {
                forOwn += Math.abs(other.offset) <= LARGE_MILLIS ? 1 : 0;
                forOwn -= Math.abs(other.offset - sample.offset) <= LARGE_MILLIS ? 1 : 0;
            }
        }
        return forOwn == 0 ? Suspect.EITHER : forOwn > 0 ? Suspect.PEER : Suspect.OWN;
    }

    private void report(int node, Sample sample, Suspect suspect) {
        if (!isDue(suspect + " of " + node, now())) {
            return;
        }
        String verdict =
                switch (suspect) {
                    case OWN -> "This node's clock seems wrong, because other members agree with node " + node;
                    case PEER ->
                        "The clock of node " + node + " seems wrong, because other members agree with this one";
                    case EITHER ->
                        "If the other members report that too, the clock of node " + node
                                + " is wrong, and otherwise that of this node";
                };
        warn.accept("The dates of node " + node + " are " + distance(sample) + " this node's clock. " + verdict + "."
                + CURE + (sample.offset < 0 ? " If all clocks are right, batches need that long to get here." : ""));
    }

    private boolean isDue(String warning, long now) {
        Long last = warnedAt.get(warning);
        if (last != null && now - last < MEMORY_MILLIS) {
            return false;
        }
        warnedAt.put(warning, now);
        return true;
    }

    private static String distance(Sample sample) {
        return Math.round(Math.abs(sample.offset) / 1e3) + (sample.offset < 0 ? " s behind" : " s ahead of");
    }
}
