package io.concordat.node.internal.restore;

import io.concordat.engine.internal.restore.SavedStates;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.NodeFile;
import io.concordat.net.SecretFile;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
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
        EpochsFile.write(directory, cluster.write(node -> directory.resolve(home(node)), states));
        for (Map.Entry<Path, String> file : clientFiles.entrySet()) {
            SecretFile.create(directory.resolve(file.getKey()), file.getValue());
        }
        // No node starts without node.toml, and no command without cluster.toml. So they come last.
        NewHome.sync(directory);
        for (Map.Entry<Path, String> file : nodeFiles.entrySet()) {
            DurableFiles.replace(directory.resolve(file.getKey()), file.getValue());
        }
        DurableFiles.replace(
                directory.resolve(ClusterFile.NAME), cluster.first().write());
    }
}
