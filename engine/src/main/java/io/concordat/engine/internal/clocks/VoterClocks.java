package io.concordat.engine.internal.clocks;

import io.concordat.config.internal.FaultModel;
import io.concordat.runtime.internal.Invariant;
import java.util.Arrays;
import java.util.List;

/**
 * The clocks of those voters that this node has heard from, and what follows from them. All values are milliseconds.
 *
 * <p>Under Raft, clocks that agree and belong to a majority of all voters include a right one, and the median lies
 * among them. Under PBFT, the f lowest and the f highest of at least 2f+1 clocks enclose only values between two right
 * ones.
 */
final class VoterClocks {
    private final List<Offsets> heard;
    /** The best guess of each clock. */
    private final long[] sorted;

    private final int voters;
    private final long own;

    /** @param expected stands for each clock whose reading is wide and allows it, so that those favour no clock */
    VoterClocks(List<Offsets> heard, int voters, long own, long expected) {
        Invariant.check(heard.size() <= voters, "%d clocks count for %d voters", heard.size(), voters);
        this.heard = heard;
        this.voters = voters;
        this.own = own;
        this.sorted = new long[heard.size()];
        for (int i = 0; i < sorted.length; i++) {
            sorted[i] = heard.get(i).guess(heard.get(i).isNarrow() ? own : expected);
        }
        Arrays.sort(sorted);
    }

    /** A member that hears fewer voters could commit nothing either. */
    boolean suffice(FaultModel faults) {
        return sorted.length >= (faults == FaultModel.BYZANTINE ? 2 * faults.tolerated(voters) + 1 : majority());
    }

    boolean majorityAgrees() {
        for (Offsets first : heard) {
            Offsets window = new Offsets(first.least(), first.least() + Offsets.AGREEMENT);
            int within = 0;
            for (Offsets clock : heard) {
                within += clock.agreesWith(window) ? 1 : 0;
            }
            if (within >= majority()) {
                return true;
            }
        }
        return false;
    }

    private int majority() {
        return FaultModel.CRASH.quorum(voters);
    }

    /** Whether some clock shows {@code date}. */
    boolean confirm(Offsets date) {
        return heard.stream().anyMatch(date::agreesWith);
    }

    /** Whether no clock can show {@code date}. */
    boolean refute(Offsets date) {
        return heard.stream().allMatch(date::differsFrom);
    }

    /** With an even number of clocks, any value between the middle two is a median. This is the nearest to the own. */
    long median() {
        Invariant.check(sorted.length > 0, "a median needs a clock");
        return Math.max(sorted[(sorted.length - 1) / 2], Math.min(own, sorted[sorted.length / 2]));
    }

    /** The earliest clock that is left without those that {@code faults} allows to lie. */
    long earliest(FaultModel faults) {
        Invariant.check(suffice(faults), "too few clocks bound the date, so liars could choose it");
        return sorted[faults.oneCorrect(voters) - 1];
    }

    /**
     * The earliest clock that is not plainly before {@code past}; the earliest of all if each one is. A wide reading
     * counts with its start, because its middle may be hours ahead.
     */
    long earliestSince(long past) {
        return heard.stream()
                .filter(clock -> clock.most() >= past - Offsets.AGREEMENT)
                .mapToLong(clock -> clock.isNarrow() ? clock.guess(own) : Math.max(clock.least(), past))
                .min()
                .orElse(sorted[0]);
    }

    long latest(FaultModel faults) {
        Invariant.check(suffice(faults), "too few clocks bound the date, so liars could choose it");
        return sorted[sorted.length - faults.oneCorrect(voters)];
    }
}
