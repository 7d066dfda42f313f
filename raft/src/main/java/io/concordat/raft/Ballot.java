package io.concordat.raft;

import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.StepOutput;
import io.concordat.runtime.internal.Invariant;

/** The current term and the vote in it, changed together and written together. */
final class Ballot {
    private final StepOutput out;
    private long term;
    private int vote;
    private long seq;

    Ballot(HardState start, StepOutput out) {
        this.out = out;
        this.term = start.term();
        this.vote = start.vote();
    }

    long term() {
        return term;
    }

    int vote() {
        return vote;
    }

    /** The write that makes term and vote durable; 0 when they were on disk from the start. */
    long seq() {
        return seq;
    }

    /** Adopts a later term, in which this replica has not voted. */
    void adopt(long later) {
        adoptInMemory(later);
        persist();
    }

    /**
     * A replica that lost its state writes no term and vote until it has recovered: the next start would take them
     * for complete.
     */
    void adoptInMemory(long later) {
        Invariant.check(later > term, "term %d adopted after %d", later, term);
        term = later;
        vote = 0;
    }

    void grant(int candidate) {
        Invariant.check(vote == 0 || vote == candidate, "vote for %d after a vote for %d", candidate, vote);
        if (vote == 0) {
            vote = candidate;
            persist();
        }
    }

    /** Begins the next term with a vote for this replica. */
    void campaign(int self) {
        adoptInMemory(term + 1);
        vote = self;
        persist();
    }

    /** After a state loss, the vote in this term may have been given before, so it must not be given again. */
    void recovered(int self) {
        vote = vote == 0 ? self : vote;
        persist();
    }

    private void persist() {
        seq = out.write(new HardState(term, vote));
    }
}
