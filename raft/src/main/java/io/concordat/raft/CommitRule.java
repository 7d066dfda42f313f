package io.concordat.raft;

import io.concordat.config.internal.FaultModel;
import io.concordat.raft.RaftLog.TermIndex;
import java.util.Arrays;

/** When an entry is committed: stored by a majority, and of the leader's own term (paper §5.4.2). */
final class CommitRule {
    private CommitRule() {}

    /** The largest value that a majority has reached; {@code reached} holds one value per voter and gets sorted. */
    static long majorityReached(long[] reached) {
        Arrays.sort(reached);
        return reached[reached.length - FaultModel.CRASH.quorum(reached.length)];
    }

    /**
     * The commit index after {@code commit}. An entry of an earlier term is never committed by counting (figure 8),
     * only together with a later one of this term.
     */
    static long advance(long commit, long[] reached, long term, TermIndex terms) {
        long candidate = majorityReached(reached);
        return candidate > commit && terms.at(candidate) == term ? candidate : commit;
    }
}
