package io.concordat.client.internal.link;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Frame;

/** Where a request is sent, and where its answer comes from: one node, or all voters of a PBFT group. */
public interface GroupConnection {
    /** The {@link #node} of a connection to all voters. */
    int ALL_MEMBERS = 0;

    int node();

    /** Under PBFT, the member that gets commands first; 0 for none. */
    default int primary() {
        return 0;
    }

    boolean open();

    /**
     * Whether a repeated request would only queue behind a long frame, which may be its own answer. Under PBFT this
     * must be true of f+1 voters, because f of them can trickle bytes for ever.
     */
    default boolean inTransit() {
        return false;
    }

    void send(Frame frame);

    /**
     * Sends commands of {@code session}, numbered from {@code first}. Under PBFT, only the primary has them before the
     * time {@code aloneUntil}.
     */
    default void sendCommands(Frame frame, Bytes session, long first, long aloneUntil) {
        send(frame);
    }

    /** Closes the connection. Frames that still arrive are ignored. */
    void drop(String code, String message);
}
