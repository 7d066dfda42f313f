package io.concordat.raft;

import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.RequestVote;

/**
 * Decides who gets this replica's vote. The candidate need not be in this replica's configuration: that may be the
 * older one, and a refusal could leave the group without a leader.
 */
final class Voter {
    private final Ballot ballot;
    private final RaftLog log;
    private final KnownLeader leader;
    private final StateLossRecovery recovery;

    Voter(Ballot ballot, RaftLog log, KnownLeader leader, StateLossRecovery recovery) {
        this.ballot = ballot;
        this.log = log;
        this.leader = leader;
        this.recovery = recovery;
    }

    /** A replica that has lost its promises takes no part in elections. */
    boolean answers() {
        return !recovery.stateLost();
    }

    boolean wouldVote(PreVote request, long now) {
        return request.term() >= ballot.term()
                && !leader.alive(now)
                && !leader.leaseBinds(now)
                && holdsOurLog(request.lastTerm(), request.index());
    }

    /** Whether the request gets no answer, and not even its term is adopted (thesis §4.2.3). */
    boolean ignores(RequestVote request, long now) {
        if (request.transfer()) {
            return false; // the leader has released its voters, from its lease too
        }
        return (request.term() >= ballot.term() && leader.leaseBinds(now))
                || (request.term() > ballot.term() && leader.alive(now));
    }

    /** Returns whether {@code candidate} gets the vote of the present term. */
    boolean vote(int candidate, RequestVote request) {
        boolean free = ballot.vote() == 0 || ballot.vote() == candidate;
        boolean granted = request.term() == ballot.term()
                && free
                && leader.node() == 0
                && holdsOurLog(request.lastTerm(), request.index());
        if (granted) {
            ballot.grant(candidate);
        }
        return granted;
    }

    private boolean holdsOurLog(long lastTerm, long lastIndex) {
        return RaftLog.isUpToDate(lastTerm, lastIndex, log.tail()) && recovery.mayVoteFor(lastTerm, lastIndex);
    }
}
