package io.concordat.cli.internal;

import io.concordat.remote.internal.connection.ConnectionPool;
import java.util.List;

/** The options of a command once for each group that it covers. They connect through one pool. */
public record GroupOptions(List<ClientOptions> each, ConnectionPool pool) implements AutoCloseable {
    @Override
    public void close() {
        pool.close();
    }
}
