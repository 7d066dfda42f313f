package io.concordat.engine.internal.intake;

import io.concordat.engine.internal.intake.Backpressure.ClientShare;
import io.concordat.transport.Transport.ClientConnection;

/** A client's connection to one replica, as its queries see it. Thread-safe. */
public final class Caller {
    final ClientConnection connection;
    final ClientShare share;
    private volatile boolean gone;

    public Caller(ClientConnection connection, ClientShare share) {
        this.connection = connection;
        this.share = share;
    }

    public void connectionClosed() {
        gone = true;
    }

    /** Whether no answer can reach it any more. */
    public boolean isGone() {
        return gone;
    }
}
