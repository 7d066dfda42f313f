package io.concordat.raft;

import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.VoteReply;

/**
 * Decides who gets this replica's vote. The candidate need not be in this replica's configuration: that may be the
 * older one, and a refusal could leave the group without a leader.
 */
final class Voter {
    private final RaftCore core;

    Voter(RaftCore core) {
        this.core = core;
    }

    /** Changes neither term nor vote nor timer. */
    void preVote(int sender, PreVote request) {
        if (core.recovery.stateLost()) {
            return;
        }
        boolean granted = request.term() >= core.term()
                && !core.leaderAlive()
                && !core.boundByLease()
                && holdsOurLog(request.lastTerm(), request.index());
        core.out.send(sender, new PreVoteReply(core.term(), request.round(), granted));
    }

    void requestVote(int sender, RequestVote request) {
        if (core.recovery.stateLost()) {
            return;
        }
        if (request.term() >= core.term() && core.boundByLease() && !request.transfer()) {
            return; // a leader's lease may rely on this replica, and only that leader can release it
        }
        if (request.term() > core.term()) {
            if (core.leaderAlive() && !request.transfer()) {
                return; // a leader is at work: not even the term is adopted (thesis §4.2.3)
            }
            core.adopt(request.term());
        }
        boolean free = core.ballot.vote() == 0 || core.ballot.vote() == sender;
        boolean granted = request.term() == core.term()
                && free
                && core.leader() == 0
                && holdsOurLog(request.lastTerm(), request.index());
        if (granted) {
            core.ballot.grant(sender);
            core.become(new Follower(core)); // restarts the election timer: for a granted vote, never a refused one
        }
        VoteReply reply = new VoteReply(core.term(), sender, granted);
        core.out.sendAfterSync(sender, reply, core.ballot.seq());
    }

    private boolean holdsOurLog(long lastTerm, long lastIndex) {
        return isUpToDate(lastTerm, lastIndex, core.log.tail()) && core.recovery.mayVoteFor(lastTerm, lastIndex);
    }

    /** Whether a log that ends there is at least as complete as one that ends at {@code other} (paper §5.4.1). */
    static boolean isUpToDate(long lastTerm, long lastIndex, LogTail other) {
        return lastTerm != other.term() ? lastTerm > other.term() : lastIndex >= other.index();
    }
}
