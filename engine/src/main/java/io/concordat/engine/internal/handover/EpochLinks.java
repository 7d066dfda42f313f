package io.concordat.engine.internal.handover;

import io.concordat.protocol.Message;
import java.util.List;

/** How the parts of a handover reach the other nodes. On the group's loop. */
public interface EpochLinks {
    /** Dropped without a connection. */
    void send(int to, Message message);

    /** The nodes with a connection, ascending. */
    List<Integer> connected();

    /** {@code node} has sent something that no correct node sends. */
    void forged(int node, String what);
}
