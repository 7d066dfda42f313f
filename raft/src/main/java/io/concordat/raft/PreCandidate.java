package io.concordat.raft;

import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;

/** Asks whether it would be elected before it disturbs the group with a new term (thesis §9.6). */
final class PreCandidate extends Campaign {
    private final long round;

    PreCandidate(RaftCore core) {
        super(core);
        this.round = core.nextRound();
    }

    @Override
    public void enter() {
        super.enter();
        if (!granted(core.self)) {
            askAll();
        }
    }

    @Override
    void ask(int member, LogTail tail) {
        core.out.send(member, new PreVote(core.term(), round, tail.term(), tail.index()));
    }

    @Override
    RoleState won() {
        return new Candidate(core, false);
    }

    @Override
    void ranOut() {
        core.timeout.preVoteRanOut(round);
    }

    @Override
    public void tick() {
        if (core.mayCampaign()) {
            super.tick();
        } else {
            core.become(new Follower(core));
        }
    }

    @Override
    public void received(int sender, RaftMessage message) {
        super.received(sender, message);
        // A reply to an earlier round says nothing about the present.
        if (message instanceof PreVoteReply reply && reply.granted() && reply.round() == round && core.mayCampaign()) {
            granted(sender);
        }
    }
}
