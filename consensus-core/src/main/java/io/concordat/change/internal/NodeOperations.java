package io.concordat.change.internal;

/**
 * The operations of ADMIN frames that concern a whole node. Any member answers them, also a learner; the question and
 * the answer are the payloads. A node whose status lacks {@code changes} closes the connection instead.
 */
public final class NodeOperations {
    /** For every client: the known epoch, u64. The answer is an {@link EpochUpdate} of group 0. */
    public static final int EPOCHS = 3;

    /** For every client. No payload. The answer is a {@link NodeReport}. */
    public static final int REPORT = 4;

    /** A {@link Proposal}. The answer is {@link Ready}. NOT_READY may pass; the other refusals are final. */
    public static final int READY = 5;

    /**
     * No payload. The node stores a second private key and answers with the public one, the same until it is in use.
     */
    public static final int NEW_KEY = 6;

    private NodeOperations() {}
}
