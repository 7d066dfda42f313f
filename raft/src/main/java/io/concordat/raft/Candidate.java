package io.concordat.raft;

import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.VoteReply;

/** Collects votes in a new term. Its own vote counts, and others see it, only after it is durable. */
final class Candidate extends Campaign {
    private final boolean transfer;

    /** {@code transfer}: the leader has requested this election. */
    Candidate(RaftCore core, boolean transfer) {
        super(core);
        this.transfer = transfer;
    }

    @Override
    Transition begin() {
        core.ballot.campaign(core.self);
        askAll();
        return Transition.NONE;
    }

    @Override
    void ask(int member, LogTail tail) {
        RequestVote request = new RequestVote(core.term(), tail.term(), tail.index(), transfer);
        core.out.sendAfterSync(member, request, core.ballot.seq());
    }

    @Override
    Transition won() {
        return Transition.LEAD;
    }

    @Override
    void ranOut() {
        core.timeout.termRanOut(core.term());
    }

    @Override
    boolean ownVoteSynced() {
        return core.log.writes.isDone(core.ballot.seq());
    }

    @Override
    public boolean electing() {
        return true;
    }

    @Override
    public Transition synced() {
        return ownVoteSynced() ? granted(core.self) : Transition.NONE;
    }

    @Override
    public Transition received(int sender, RaftMessage message) {
        if (message instanceof VoteReply reply && reply.granted() && reply.candidate() == core.self) {
            return granted(sender);
        }
        return Transition.NONE;
    }
}
