package io.concordat.raft;

import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;

/** Asks whether it would be elected before it disturbs the group with a new term (thesis §9.6). */
final class PreCandidate extends Campaign {
    private final long round;

    PreCandidate(RaftCore core, long round) {
        super(core);
        this.round = round;
    }

    @Override
    Transition begin() {
        Transition next = granted(core.self);
        if (next == Transition.NONE) {
            askAll();
        }
        return next;
    }

    @Override
    void ask(int member, LogTail tail) {
        core.out.send(member, new PreVote(core.term(), round, tail.term(), tail.index()));
    }

    @Override
    Transition won() {
        return Transition.ELECTION;
    }

    @Override
    void ranOut() {
        core.timeout.preVoteRanOut(round);
    }

    @Override
    public Transition tick() {
        return core.mayCampaign() ? super.tick() : Transition.FOLLOW;
    }

    @Override
    public Transition received(int sender, RaftMessage message) {
        // A reply to an earlier round says nothing about the present.
        if (message instanceof PreVoteReply reply && reply.granted() && reply.round() == round && core.mayCampaign()) {
            return granted(sender);
        }
        return Transition.NONE;
    }
}
