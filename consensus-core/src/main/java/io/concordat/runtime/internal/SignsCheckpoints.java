package io.concordat.runtime.internal;

/** A protocol whose members sign their states, and cannot take a signature back. Called between steps. */
public interface SignsCheckpoints {
    /** A quorum has had the fingerprints of this replica at {@code index}. Until the first call, all count as equal. */
    void stateConfirmedAt(long index);

    /** While {@code withholds}, the state hashes that the protocol gets are wrong, and it must never sign them. */
    void withholdCheckpoints(boolean withholds);
}
