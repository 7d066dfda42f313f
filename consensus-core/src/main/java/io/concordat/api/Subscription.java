package io.concordat.api;

import java.util.concurrent.CompletableFuture;

/** A listener that follows the changes of a group: see {@link Group#listen} and {@link Node#listen}. Thread-safe. */
public interface Subscription extends AutoCloseable {
    /**
     * Completes after the last call of the listener has returned. It completes normally when the subscription, its
     * client or its node was closed. It fails, and the cause is also logged, when the subscription cannot continue:
     *
     * <ul>
     *   <li>with a {@code ClientException} if the members refuse it: {@code WRONG_IDENTITY} for a key without the right
     *       to read the whole group, and {@code USAGE} for a
     *       group of services;
     *   <li>with an {@link IllegalStateException} at a gap that the listener does not handle, and at a change that the
     *       codec of a {@link TypedGroup} cannot read. A listener in a member also ends in this way if the group or the
     *       member is removed, or the node fails.
     * </ul>
     *
     * A cluster that cannot be reached does not end it. A revoked key gets WRONG_IDENTITY too, and the voters deliver
     * no change after the revocation. USAGE can also mean that the group was removed, or has never reached the
     * listener's index.
     */
    CompletableFuture<Void> ended();

    /**
     * Ends the subscription: no further call of the listener begins. Waits up to a second for a call that is running on
     * another thread. The listener may call it.
     */
    @Override
    void close();
}
