package io.concordat.etcd.internal.exchange;

/** Gets what the client of one call does. No method may block. */
public interface Receiver<Q> {
    void received(Q request);

    /** The client sends no more requests, but still reads. */
    default void halfClosed() {}

    default void writable() {}

    /** The call is over, for whatever reason. The last call. */
    void closed();
}
