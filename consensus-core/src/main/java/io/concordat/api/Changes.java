package io.concordat.api;

import io.concordat.api.internal.UnhandledGap;
import io.concordat.bytes.Bytes;
import java.util.List;

/**
 * The commands of one batch that this member has executed, in order. Commands that were refused or have failed changed
 * nothing and are left out. What the machine has {@link Expiry#publishChange published} stands among them. The list is
 * empty if the state has only {@link Listener#changedWithoutCommand changed without a command}.
 *
 * @param index the index of the batch in the group's log; the same on every member
 * @param clusterNanos cluster time at which they were executed
 */
public record Changes(long index, long clusterNanos, List<Change> changes) {
    public Changes {
        changes = List.copyOf(changes);
    }

    /** One command and what the state machine replied. */
    public record Change(Bytes command, Bytes reply) {}

    /** Receives the changes of a group, one call at a time. May block: the group does not wait for it. */
    @FunctionalInterface
    public interface Listener {
        /** After an exception, the listener lacks this batch, so {@link #gap} follows with its index. */
        void applied(Changes changes);

        /**
         * In the batch {@code index}, a timer or the end of a session has changed the state and has {@link
         * Expiry#publishChange published} nothing. Read again what can expire. {@link #applied} follows for this batch.
         * By default it calls {@link #gap}, so that a copy of the state is reloaded, or the subscription ends.
         */
        default void changedWithoutCommand(long index) {
            gap(index);
        }

        /**
         * Changes up to {@code index} are missing, because the listener has thrown or was too slow, the member has
         * installed a snapshot, it has restarted from one, or it has repaired a state that differed. Reload your copy
         * of the state with a query. Let the query answer with {@link Query#index()}, and skip the changes up to that
         * index. If this method throws, it is called again after a pause, and later changes wait until it returns.
         *
         * <p>A listener that does not override this method, such as a lambda, cannot reload. Its subscription ends
         * there, and {@link Subscription#ended} fails. To continue regardless, override it with an empty body.
         */
        default void gap(long index) {
            throw new UnhandledGap();
        }
    }
}
