package io.concordat.etcd.internal.port;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open connections of the port. Thread-safe. */
final class Connections {
    private static final int MAX_CONNECTIONS = 8_192;

    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    boolean isFull() {
        return open.size() >= MAX_CONNECTIONS;
    }

    void add(Connection connection) {
        open.add(connection);
        connection.channel.closeFuture().addListener(closed -> open.remove(connection));
    }

    /** As {@link Exchange#evictIfLate}, for all calls. */
    void evictLateCalls(long written, boolean tight) {
        for (Connection connection : open) {
            connection.channel.eventLoop().execute(() -> {
                if (connection.channel.pipeline().last() instanceof Protocol protocol) {
                    long now = System.nanoTime();
                    protocol.forEachCall(call -> call.evictIfLate(now, written, tight));
                    if (tight) {
                        connection.evictIfStalled(now);
                    }
                }
            });
        }
    }

    void disconnectAll() {
        open.forEach(Connection::cut);
    }
}
