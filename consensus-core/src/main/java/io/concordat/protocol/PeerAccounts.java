package io.concordat.protocol;

/**
 * Bounds what a faulty peer can make a replica store and send. All groups of a node share these accounts, so they may
 * only decide whether a message is delayed or dropped. The engine gives back the memory of a replica that ends.
 */
public interface PeerAccounts {
    /** What a peer's memory is used for. Each use has a bound of its own. */
    enum Use {
        /** Proposals whose turn has not come. */
        EARLY,
        /** Accepted proposals, until they are executed. */
        ACCEPTED
    }

    /** Charges {@code bytes} of memory, or nothing if the peer has reached its bound. */
    boolean take(int peer, Use use, long bytes);

    /** Replaces what this replica has charged, without checking the bound. */
    void set(int peer, Use use, long bytes);

    /** The bytes of answers that the peer may still ask for at the monotonic time {@code now}. */
    long answerBytesLeft(int peer, long now);

    /** Charges an answer if any bytes are left, and returns whether there were. */
    boolean takeAnswer(int peer, long bytes, long now);

    /** Replaces the {@code estimate} that was charged for an answer. */
    void correctAnswer(int peer, long estimate, long actual);
}
