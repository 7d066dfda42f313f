package io.concordat.remote;

import io.concordat.change.internal.EpochHistory;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * For tools that visit many groups. A connection to a group continues on the sockets of one that was closed, so it
 * needs no handshake. Open connections share no socket, so one that fails does not disturb the others. Thread-safe.
 */
public final class ConnectionPool implements AutoCloseable {
    private final ClientResources resources;
    private final Deque<SharedConnections> idle = new ArrayDeque<>();
    private boolean closed;

    /** {@code history}: epochs that are verified already. No file is read or written. */
    @SuppressWarnings("exports") // for the other modules of Concordat
    public ConnectionPool(ClusterFile first, EpochHistory history, ClientFile identity) {
        this.resources = new ClientResources(new KnownCluster(first, history, null), identity, ClientThreads.LOOPS);
    }

    /** As {@link ClusterConnection#open(ClusterFile, ClientFile, String)}. The result may outlive the pool. */
    public ClusterConnection connect(String group) {
        int number = resources.groupNumber(group);
        SharedConnections sockets = take(number);
        return new ClusterConnection(resources, number, sockets, () -> giveBack(sockets));
    }

    private synchronized SharedConnections take(int group) {
        if (closed) {
            throw new IllegalStateException("the pool is closed");
        }
        resources.retain();
        SharedConnections last = idle.peekLast();
        // Late answers for an earlier client of the same group must not reach this one.
        return last == null || last.hasServed(group) ? resources.newConnections() : idle.removeLast();
    }

    private synchronized void giveBack(SharedConnections sockets) {
        idle.addLast(sockets);
    }

    @Override
    public void close() {
        boolean first;
        synchronized (this) {
            first = !closed;
            closed = true;
        }
        if (first) {
            resources.release();
        }
    }
}
