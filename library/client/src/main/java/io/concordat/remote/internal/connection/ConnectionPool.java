package io.concordat.remote.internal.connection;

import io.concordat.change.internal.EpochHistory;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * For tools that visit many groups. The connections share threads and sockets, and the sockets stay open for later
 * ones, so most groups need no handshake. Thread-safe.
 */
public final class ConnectionPool implements AutoCloseable {
    private final ClientResources resources;
    private final List<SharedConnections> sockets = new ArrayList<>();
    private boolean closed;

    /** {@code history}: epochs that are verified already. Of {@code directory}, only the addresses are read. */
    public ConnectionPool(Path directory, ClusterFile first, EpochHistory history, ClientFile identity) {
        this.resources = new ClientResources(
                KnownCluster.addressedBy(directory, first, history),
                ClientIdentity.in(directory, identity),
                ClientThreads.LOOPS);
    }

    /** As {@link ClusterConnection#open(ClusterFile, ClientFile, String)}. The result may outlive the pool. */
    public synchronized ClusterConnection connect(String group) {
        if (closed) {
            throw new IllegalStateException("the pool is closed");
        }
        int number = resources.groupNumber(group);
        return new ClusterConnection(resources, number, socketsFor(number));
    }

    /** Answers for another client of the same group must not reach the new one. */
    private SharedConnections socketsFor(int group) {
        for (SharedConnections each : sockets) {
            if (each.hasRoom() && !each.hasServed(group)) {
                return each;
            }
        }
        SharedConnections fresh = resources.newConnections();
        sockets.add(fresh);
        return fresh;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            resources.release();
        }
    }
}
