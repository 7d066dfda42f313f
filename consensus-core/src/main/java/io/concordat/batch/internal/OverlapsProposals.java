package io.concordat.batch.internal;

/** A protocol that limits its undecided proposals, and can raise that limit while they merely travel. */
public interface OverlapsProposals {
    /** The leader's {@link io.concordat.runtime.internal.Overlap#depth}. Called between steps. */
    void overlap(int proposals);
}
