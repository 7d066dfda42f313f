package io.concordat.node;

import io.concordat.api.DumpReader;
import io.concordat.change.Configuration;
import io.concordat.engine.internal.restore.SavedStates;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.InputFile;
import io.concordat.files.NodeFile;
import io.concordat.files.OutputDirectory;
import io.concordat.net.SecretFile;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.restore.FloorChoice;
import io.concordat.node.internal.restore.ServiceDump;
import io.concordat.node.internal.restore.SuccessorCluster;
import io.concordat.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes the directory of a new cluster from a file that a service's {@link DumpReader} reads, such as that of {@code
 * etcdctl snapshot save}. The cluster is the one that {@code init} would make, and begins with the data of the file.
 */
public final class ClusterImport {
    private static final String SERVICES = "services";

    private ClusterImport() {}

    /** False for a backup, and for a pipe, which could not be read again. */
    public static boolean accepts(Path file) throws IOException {
        // The name of a descriptor, such as standard input, is a link that shares its position with this process.
        if (!Files.isRegularFile(file) || file.toAbsolutePath().startsWith("/dev")) {
            return false;
        }
        try (InputFile input = InputFile.open(file)) {
            return ServiceDump.of(input) != null;
        }
    }

    /**
     * @param layout of the new cluster. Unless it names the services, the one of the file is added to the usual ones
     * @param leastFloor as {@link ClusterRestore#floor}
     * @throws ConfigRefused if the file is damaged or an option is wrong; then nothing was written
     */
    public static RestoredCluster from(Path file, ClusterInit layout, long leastFloor, Consumer<String> warnings)
            throws IOException {
        ClusterInit.requireNew(layout.directory());
        long floor = new FloorChoice(Instant.now(), leastFloor, warnings).after(0);
        // Init checks the options, and makes the settings and the files of clients and nodes.
        Path draft = Files.createTempDirectory("concordat-");
        try (InputFile input = InputFile.open(file)) {
            ServiceDump dump = ServiceDump.of(input);
            if (dump == null) {
                throw ConfigRefused.usage("no service reads " + file, "a file such as the snapshot of etcd");
            }
            Map<String, String> settings = new TreeMap<>(layout.settings());
            settings.putIfAbsent(SERVICES, "counter,lock,limiter," + dump.service());
            ClusterFile planned = new ClusterInit(
                            draft,
                            layout.protocol(),
                            layout.nodes(),
                            layout.hosts(),
                            layout.basePort(),
                            settings,
                            layout.insecure())
                    .write();
            Configuration wanted = dump.configuration(planned);
            SavedStates states = dump.read(wanted);
            SuccessorCluster cluster = new SuccessorCluster(wanted, floor, null);
            return OutputDirectory.fill(layout.directory(), () -> write(cluster, states, draft, layout));
        } finally {
            try (Stream<Path> all = Files.walk(draft)) {
                all.sorted(Comparator.reverseOrder())
                        .forEach(path -> path.toFile().delete());
            }
        }
    }

    private static RestoredCluster write(SuccessorCluster cluster, SavedStates states, Path draft, ClusterInit layout)
            throws IOException {
        Path directory = layout.directory();
        ClusterInit.requireNew(directory);
        EpochsFile.write(directory, cluster.write(node -> directory.resolve(home(node)), states));
        for (String name : List.of(ClientFile.NAME, ClientFile.ADMIN)) {
            SecretFile.create(directory.resolve(name), Files.readString(draft.resolve(name)));
        }
        for (int node = 1; node <= layout.nodes(); node++) {
            Path client = home(node).resolve(ClientFile.NAME);
            SecretFile.create(directory.resolve(client), Files.readString(draft.resolve(client)));
        }
        // No node starts without node.toml, and no command without cluster.toml. So they come last.
        NewHome.sync(directory);
        for (int node = 1; node <= layout.nodes(); node++) {
            Path own = home(node).resolve(NodeFile.NAME);
            DurableFiles.replace(directory.resolve(own), Files.readString(draft.resolve(own)));
        }
        DurableFiles.replace(
                directory.resolve(ClusterFile.NAME), cluster.first().write());
        return cluster.result(new TreeMap<>(Map.of("main", 1L)));
    }

    private static Path home(int node) {
        return Path.of("node-" + node);
    }
}
