package io.concordat.engine.internal.order.peers;

import io.concordat.protocol.Message;

/** The way of a group's messages to the other members. */
public interface PeerOutput {
    /** A message of the engine. On the group's loop. */
    void send(int to, Message message);

    /** The write {@code ioSeq} is synced, so the messages that wait for it may leave. Any thread. */
    void durable(long ioSeq);

    /** Nothing leaves any more. Any thread. */
    void stop();
}
