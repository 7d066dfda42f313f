package io.concordat.engine.internal.handover;

import io.concordat.engine.internal.handover.EpochMessage.ProvedEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets the requests of a distant learner overlap: each asks for the entries after those that the earlier ones will
 * bring. One request at a time would limit the learner to one answer in a round trip.
 *
 * <p>A request names only its beginning, so the length of an answer is estimated from earlier ones. A wrong estimate
 * costs duplicates, or a further request for the gap. An answer that arrives before its turn waits here, unverified.
 * Pure.
 */
final class EntriesAhead {
    /** The requests to one voter and its answers that wait here, together. */
    static final int MOST_PER_VOTER = 3;

    private final int oneCorrect;
    private final List<Early> early = new ArrayList<>();

    /** The length of each voter's last answer that did not reach the end of its log. */
    private final TreeMap<Integer, Integer> lengths = new TreeMap<>();

    private long mostBytes;

    /** {@code entries} begin after the index {@code after}. */
    record Early(int voter, long after, List<ProvedEntry> entries) {
        long bytes() {
            return entries.stream()
                    .mapToLong(each ->
                            (long) each.entry().size() + each.certificate().length())
                    .sum();
        }
    }

    /** The entries that an answer holds, or is expected to hold. */
    record Range(long after, int length) {}

    EntriesAhead(int oneCorrect) {
        this.oneCorrect = oneCorrect;
    }

    /** The answers that wait here may take so much of the heap. */
    void limit(long bytes) {
        mostBytes = bytes;
    }

    /** Whether so many further bytes could wait here. */
    boolean hasRoom(long bytes) {
        return early.stream().mapToLong(Early::bytes).sum() + bytes <= mostBytes;
    }

    /** One answer could hold no more than so many {@code entries}. */
    void measured(int voter, int entries) {
        lengths.put(voter, entries);
    }

    /** Returns false if there is no room for it. */
    boolean keep(Early answer) {
        return keptOf(answer.voter()) < MOST_PER_VOTER && hasRoom(answer.bytes()) && early.add(answer);
    }

    long keptOf(int voter) {
        return early.stream().filter(answer -> answer.voter() == voter).count();
    }

    /** Removes an answer that leaves no gap after {@code tail}. */
    @Nullable
    Early take(long tail) {
        for (int i = 0; i < early.size(); i++) {
            if (early.get(i).after() <= tail) {
                return early.remove(i);
            }
        }
        return null;
    }

    /** What to ask for next: the first entries that are neither in the log, nor here, nor {@code awaited}. */
    Range firstGap(long tail, List<Range> awaited) {
        int usual = usualLength();
        List<Range> covered = new ArrayList<>(awaited);
        // An unverified answer must not send the requests far ahead.
        early.forEach(each ->
                covered.add(new Range(each.after(), Math.min(each.entries().size(), 2 * usual))));
        covered.sort(Comparator.comparingLong(Range::after));
        long gap = tail;
        for (Range range : covered) {
            gap = range.after() <= gap ? Math.max(gap, range.after() + range.length()) : gap;
        }
        // Closing a gap costs a whole answer, so a few duplicates are cheaper.
        return new Range(gap, usual - usual / 8);
    }

    /** Once all voters have answered, faulty ones can choose neither a shorter nor a longer one than correct ones. */
    private int usualLength() {
        List<Integer> sorted = lengths.values().stream().sorted().toList();
        return sorted.isEmpty() ? 1 : sorted.get(Math.min(oneCorrect, sorted.size()) - 1);
    }
}
