package io.concordat.api;

import io.concordat.api.internal.BatchedState;

/**
 * A durable store whose data is a {@link KeyedState}, so that {@link StateMap} works on it. {@code
 * io.concordat.node.RocksDbStore} is one. Implement this interface only to delegate to such a store. A wrapper must
 * implement it, and pass on {@link #state} unchanged.
 *
 * <p>From engine revision 7 on, an exception of the machine has the same effect as without a store: the writes of the
 * call are undone, and its command fails. A failure of the disk stops the member, even if the machine catches it.
 */
public interface KeyedStore extends DurableStore {
    /**
     * The working state; always the same object. It differs from the state that {@link StateMachine#open} gets:
     *
     * <ul>
     *   <li>No state limit counts it. A key or a value has at most 8 MiB.
     *   <li>{@code open} may read it, but not write it.
     *   <li>{@link View#count} reads the entries that it counts.
     *   <li>A {@linkplain KeyedState#freeze frozen view} throws {@link java.io.UncheckedIOException} once the store is
     *       closed, or a snapshot has replaced its state. It keeps old data on the disk, so {@linkplain View#close
     *       close} it.
     *   <li>Any thread may call {@code freeze}. A command and its helper threads see its writes, and other threads
     *       the last complete batch. While a command waits or is slow, a reader can be taken for a helper, so readers
     *       should call {@link #freezeLastBatch}.
     * </ul>
     */
    KeyedState state();

    /**
     * An immutable view of this member's state after its last complete batch, for a reader on any thread. It never
     * shows a write that may still be undone, and does not wait for a command to end. {@linkplain View#close Close} it.
     */
    default View freezeLastBatch() {
        KeyedState state = state();
        return state instanceof BatchedState batched ? batched.freezeLastBatch() : state.freeze();
    }
}
