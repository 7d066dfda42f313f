package io.concordat.engine.internal.snapshot;

import io.concordat.pacing.internal.TransitClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The members that a transfer can ask: the least busy first, and one that did not answer in time only when there is no
 * other. One that does not have the snapshot is asked again after a pause: it may only withhold it during a dispute.
 * Confined to one loop.
 */
final class PieceSources {
    private static final int PER_SOURCE = 2;
    private static final long ABSENT_PAUSE_NANOS = 1_000_000_000;

    private final TreeMap<Integer, Source> left = new TreeMap<>();
    private long answers;

    private static final class Source {
        private final TransitClock link = new TransitClock();
        /** No other piece is taken from this member, so it cannot fill the heap. */
        private final Set<Integer> requested = new TreeSet<>();
        /** On the clock of the link. Pieces queue behind each other, so each answer begins the next wait. */
        private long awaitedSince;

        private int open;
        private int asked;
        private boolean slow;
        private long lastAnswer;
        /** Whether its last answer was that it does not have the snapshot. */
        private boolean absent;

        private long absentAt;

        boolean pauses(long now) {
            return absent && now - absentAt < ABSENT_PAUSE_NANOS;
        }
    }

    PieceSources(List<Integer> nodes) {
        nodes.forEach(node -> left.put(node, new Source()));
    }

    /** Chooses the member to ask; null when none can be asked now. */
    @Nullable
    Integer choose(long now) {
        boolean allSlow = left.values().stream().allMatch(s -> s.slow || s.pauses(now));
        return left.entrySet().stream()
                .filter(e -> !e.getValue().pauses(now))
                .filter(e -> e.getValue().open < PER_SOURCE && (allSlow || !e.getValue().slow))
                .min(Map.Entry.comparingByValue(
                        Comparator.comparingInt((Source s) -> s.open).thenComparingInt(s -> s.asked)))
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    void asked(int node, int number, long now) {
        Source source = left.get(node);
        if (source != null) {
            source.awaitedSince = source.open++ == 0 ? source.link.at(now) : source.awaitedSince;
            source.asked++;
            source.requested.add(number);
        }
    }

    /** Returns whether {@code node} was asked for this piece, however long ago. */
    boolean answered(int node, int number, long now) {
        Source source = left.get(node);
        if (source == null || !source.requested.remove(number)) {
            return false;
        }
        source.awaitedSince = source.link.at(now);
        source.lastAnswer = ++answers;
        source.slow = false;
        source.absent = false;
        return true;
    }

    /** A request is no longer awaited. */
    void settled(int node) {
        Source source = left.get(node);
        if (source != null) {
            source.open--;
        }
    }

    /** Returns the awaited members whose links have a frame in transit. */
    List<Integer> observe(long now, IntPredicate inTransit) {
        List<Integer> arriving = new ArrayList<>();
        left.forEach((node, source) -> {
            source.link.observe(now, inTransit.test(node));
            if (source.open > 0 && source.link.inTransit()) {
                arriving.add(node);
            }
        });
        return arriving;
    }

    /** Whether the requests to {@code node} should go to others. If so, it is the last choice until it answers. */
    boolean overdue(int node, long now, long timeoutNanos) {
        Source source = left.get(node);
        if (source == null) {
            return true;
        }
        boolean overdue = source.link.at(now) - source.awaitedSince > timeoutNanos;
        source.slow |= overdue;
        return overdue;
    }

    /** The member that has sent the last piece comes first, because it runs. */
    List<Integer> byLastAnswer() {
        return left.entrySet().stream()
                .sorted(Comparator.comparingLong(each -> -each.getValue().lastAnswer))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The member has {@link #answered} that it does not have the snapshot. */
    void absent(int node, long now) {
        Source source = left.get(node);
        if (source != null) {
            source.absent = true;
            source.absentAt = now;
            source.lastAnswer = 0;
        }
    }

    /** The member sent wrong content. */
    void exclude(int node) {
        left.remove(node);
    }

    /** Whether no member is left that may have the snapshot. */
    boolean exhausted() {
        return left.values().stream().allMatch(source -> source.absent);
    }
}
