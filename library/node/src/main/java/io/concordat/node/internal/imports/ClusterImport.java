package io.concordat.node.internal.imports;

import io.concordat.api.DumpReader;
import io.concordat.change.Configuration;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.InputFile;
import io.concordat.files.OutputDirectory;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRestore;
import io.concordat.node.RestoredCluster;
import io.concordat.node.internal.restore.FloorChoice;
import io.concordat.node.internal.restore.ServiceDump;
import io.concordat.node.internal.restore.SuccessorCluster;
import io.concordat.node.internal.restore.SuccessorDirectory;
import io.concordat.node.internal.restore.UnfinishedRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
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
     * @param layout the layout of the new cluster. Unless it names the services, the one of the file is added to the
     *     usual ones
     * @param leastFloor as {@link ClusterRestore#floor}
     * @throws ConfigRefused if the file is damaged or an option is wrong; then nothing was written
     */
    public static RestoredCluster from(Path file, ClusterInit layout, long leastFloor, Consumer<String> warnings)
            throws IOException {
        UnfinishedRestore.clear(layout.directory());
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
            SuccessorDirectory files = filesOf(draft, layout.nodes());
            return OutputDirectory.fill(layout.directory(), () -> {
                ClusterInit.requireNew(layout.directory());
                files.write(layout.directory(), cluster, states);
                return cluster.result(new TreeMap<>(Map.of("main", 1L)));
            });
        } finally {
            try (Stream<Path> all = Files.walk(draft)) {
                all.sorted(Comparator.reverseOrder())
                        .forEach(path -> path.toFile().delete());
            }
        }
    }

    private static SuccessorDirectory filesOf(Path draft, int nodes) throws IOException {
        List<Path> clientFiles = new ArrayList<>(List.of(Path.of(ClientFile.NAME), Path.of(ClientFile.ADMIN)));
        List<Path> nodeFiles = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            clientFiles.add(SuccessorDirectory.clientFile(node));
            nodeFiles.add(SuccessorDirectory.nodeFile(node));
        }
        return new SuccessorDirectory(texts(draft, clientFiles), texts(draft, nodeFiles));
    }

    private static SortedMap<Path, String> texts(Path directory, List<Path> files) throws IOException {
        SortedMap<Path, String> texts = new TreeMap<>();
        for (Path file : files) {
            texts.put(file, Files.readString(directory.resolve(file)));
        }
        return texts;
    }
}
