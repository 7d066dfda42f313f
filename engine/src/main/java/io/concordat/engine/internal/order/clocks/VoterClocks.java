package io.concordat.engine.internal.order.clocks;

import io.concordat.config.internal.FaultModel;
import java.util.Arrays;

/**
 * The clocks of those voters that this node has heard from, and what follows from them. All values are milliseconds.
 *
 * <p>Under Raft, clocks that agree and belong to a majority of all voters include a right one, and the median lies
 * among them. Under PBFT, the f lowest and the f highest of at least 2f+1 clocks enclose only values between two right
 * ones.
 */
final class VoterClocks {
    /** Clocks agree if they are at most this far apart. The alert rule has the same value. */
    static final long AGREEMENT = 5_000;

    private final long[] sorted;
    private final int voters;

    /** Keeps and sorts {@code heard}. */
    VoterClocks(long[] heard, int voters) {
        this.sorted = heard;
        this.voters = voters;
        Arrays.sort(sorted);
    }

    /** A member that hears fewer voters could commit nothing either. */
    boolean suffice(FaultModel faults) {
        return sorted.length >= (faults == FaultModel.BYZANTINE ? 2 * faults.tolerated(voters) + 1 : majority());
    }

    boolean majorityAgrees() {
        for (int last = majority() - 1; last < sorted.length; last++) {
            if (sorted[last] - sorted[last - majority() + 1] <= AGREEMENT) {
                return true;
            }
        }
        return false;
    }

    private int majority() {
        return FaultModel.CRASH.quorum(voters);
    }

    /**
     * Of an even number of clocks, any value between the middle two is a median. This is the nearest to {@code own}.
     */
    long median(long own) {
        return Math.max(sorted[(sorted.length - 1) / 2], Math.min(own, sorted[sorted.length / 2]));
    }

    /** The earliest clock that is left without those that {@code faults} allows to lie. */
    long earliest(FaultModel faults) {
        return sorted[faults.oneCorrect(voters) - 1];
    }

    /** The earliest clock that is not plainly before {@code past}; the earliest of all if each one is. */
    long earliestSince(long past) {
        return Arrays.stream(sorted)
                .filter(clock -> clock >= past - AGREEMENT)
                .findFirst()
                .orElse(sorted[0]);
    }

    long latest(FaultModel faults) {
        return sorted[sorted.length - faults.oneCorrect(voters)];
    }
}
