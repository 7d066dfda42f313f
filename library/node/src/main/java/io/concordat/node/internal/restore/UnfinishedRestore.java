package io.concordat.node.internal.restore;

import io.concordat.bytes.Bytes;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.files.OutputDirectory;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a restore be repeated after a kill or a power cut, which give it no chance to remove its files. While it writes,
 * a mark names the new cluster. The next restore deletes only data of that cluster, and only if no node can have run.
 */
public final class UnfinishedRestore {
    private static final String MARK = ".concordat-restoring";
    private static final String IDENTITY = "IDENTITY";
    private static final String WRITTEN = "(node\\.key|epochs|(node|cluster|client|admin)\\.toml)((\\..+)?\\.part)?";

    private UnfinishedRestore() {}

    public static void begin(Path directory, Bytes cluster) throws IOException {
        DurableFiles.write(directory.resolve(MARK), "cluster " + cluster.toHex() + "\n");
    }

    static void end(Path directory) throws IOException {
        PortableFiles.delete(directory.resolve(MARK));
        DurableFiles.sync(directory);
    }

    /** Deletes the files of such a restore, if there was one. Throws {@link ConfigRefused} if they may be needed. */
    public static void clear(Path directory) throws IOException {
        if (Files.exists(directory.resolve(MARK))) {
            // This refuses while that restore is still running.
            OutputDirectory.fill(directory, () -> {
                for (Path left : leftIn(directory)) {
                    DurableFiles.deleteTree(left);
                }
                end(directory);
                return directory;
            });
        }
    }

    private static List<Path> leftIn(Path directory) throws IOException {
        String cluster = DurableFiles.read(directory.resolve(MARK));
        List<Path> homes = named(directory, "node-\\d+");
        // The files at the top come after the nodes, and cluster.toml last. Others there are not from that restore.
        boolean ours = !homes.isEmpty() && Files.notExists(directory.resolve(ClusterFile.NAME));
        List<Path> left = new ArrayList<>(ours ? named(directory, WRITTEN) : List.of());
        for (Path home : homes) {
            Path data = home.resolve(NodeFile.DATA);
            if (Files.exists(home.resolve(NodeFile.NAME)) || cluster == null || !isOf(cluster, data)) {
                throw ConfigRefused.usage(
                        directory + " is not empty: a restore was interrupted there, but " + home
                                + " may have been used since; nothing was touched",
                        "another directory, or this one emptied if none of its nodes has run");
            }
            left.addAll(named(home, WRITTEN));
            left.addAll(named(data, "log|slots|snapshots|LOCK|SEAL|(SEAL|IDENTITY)\\.part"));
            left.add(data.resolve(IDENTITY));
            // These two may be volumes, so they stay. The next restore hands over only what it creates.
            Owner.inherit(home);
            Owner.inherit(data);
        }
        return left;
    }

    /** {@code IDENTITY} is written first, and deleted last. */
    private static boolean isOf(String cluster, Path data) throws IOException {
        Path identity = data.resolve(IDENTITY);
        return Files.exists(identity)
                ? String.valueOf(DurableFiles.read(identity)).contains(cluster)
                : named(data, "log|slots|snapshots").isEmpty();
    }

    private static List<Path> named(Path directory, String names) throws IOException {
        return Files.isDirectory(directory)
                ? Volume.list(directory).stream()
                        .filter(entry -> String.valueOf(entry.getFileName()).matches(names))
                        .toList()
                : List.of();
    }
}
