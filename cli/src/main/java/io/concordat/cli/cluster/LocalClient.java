package io.concordat.cli.cluster;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.remote.internal.connection.ConnectionPool;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;

/** A client of all groups that the nodes of a directory host in one epoch. */
final class LocalClient implements AutoCloseable {
    private final long epoch;
    private final List<String> groups;
    private final ConnectionPool pool;
    private final ClusterConnection first;

    LocalClient(NodeProcesses processes, EpochHistory history) {
        Path files = processes.clientDirectory();
        ClusterFile founded = processes.cluster();
        Configuration newest = history.configuration();
        this.epoch = history.epoch();
        this.groups = (newest == null ? founded : founded.at(newest))
                .groups().stream().map(ClusterFile.GroupEntry::name).toList();
        this.pool = new ConnectionPool(files, founded, history, ClientFile.read(ClientOptions.identity(files)));
        try {
            this.first = pool.connect(groups.get(0));
        } catch (RuntimeException e) {
            pool.close();
            throw e;
        }
    }

    long epoch() {
        return epoch;
    }

    ClientCore firstGroup() {
        return first.client();
    }

    void forEachGroup(BiConsumer<String, ClientCore> action) {
        action.accept(groups.get(0), first.client());
        for (String group : groups.subList(1, groups.size())) {
            try (ClusterConnection connection = pool.connect(group)) {
                action.accept(group, connection.client());
            }
        }
    }

    @Override
    public void close() {
        try (pool) {
            first.close();
        }
    }
}
