package io.concordat.node.internal.restore;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.NewHome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;

/**
 * The directory of a {@link SuccessorCluster} in the layout of {@code concordat init}. All paths of files are relative
 * to it.
 *
 * @param clientFiles the texts of the files with the keys of clients
 * @param nodeFiles the text of each {@code node.toml}
 */
public record SuccessorDirectory(SortedMap<Path, String> clientFiles, SortedMap<Path, String> nodeFiles) {
    public static Path clientFile(int node) {
        return home(node).resolve(ClientFile.NAME);
    }

    public static Path nodeFile(int node) {
        return home(node).resolve(NodeFile.NAME);
    }

    private static Path home(int node) {
        return Path.of("node-" + node);
    }

    public void write(Path directory, SuccessorCluster cluster, SavedStates states) throws IOException {
        UnfinishedRestore.begin(directory, cluster.first().id());
        EpochHistory history = cluster.writeData(node -> directory.resolve(home(node)), states);
        List<NewHome> homes = new ArrayList<>();
        for (ClusterFile.NodeEntry member : cluster.first().nodes()) {
            int node = member.node();
            homes.add(cluster.home(directory.resolve(home(node)), node, history)
                    .secret(ClientFile.NAME, client(clientFile(node)))
                    .nodeFile(Objects.requireNonNull(nodeFiles.get(nodeFile(node)))));
        }
        NewHome top = new NewHome(directory, cluster.first())
                .epochs(history)
                .secret(ClientFile.NAME, client(Path.of(ClientFile.NAME)));
        String admin = clientFiles.get(Path.of(ClientFile.ADMIN));
        homes.add(admin == null ? top : top.secret(ClientFile.ADMIN, admin));
        NewHome.writeAll(homes);
        UnfinishedRestore.end(directory);
    }

    private String client(Path file) {
        return Objects.requireNonNull(clientFiles.get(file));
    }
}
