package io.concordat.engine.internal.order.intake;

import io.concordat.engine.internal.order.intake.Backpressure.ClientShare;
import io.concordat.transport.Transport.ClientConnection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** A client's connection to one replica, as its queries see it. Thread-safe. */
public final class QueryCaller {
    final ClientConnection connection;
    final ClientShare share;
    /** The reads that {@link LateReads} watches, by id. */
    final Map<Long, PendingReads.Read> notBegun = new ConcurrentSkipListMap<>();

    private volatile boolean gone;
    /** Whether it has sent a shared frame, and so can read one. */
    volatile boolean sharesFrames;

    public QueryCaller(ClientConnection connection, ClientShare share) {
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
