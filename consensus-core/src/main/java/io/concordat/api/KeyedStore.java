package io.concordat.api;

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
     *   <li>Any thread may call {@code freeze}. Outside the machine's calls, it gives the state after the last complete
     *       batch, unless commands write on helper threads.
     * </ul>
     */
    KeyedState state();
}
