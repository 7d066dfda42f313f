package io.concordat.cli.backup;

import io.concordat.cli.internal.GroupSize;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PathArguments;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.cli.internal.Warnings;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.node.ClusterInit;
import io.concordat.node.ClusterRestore;
import io.concordat.node.RestoredCluster;
import io.concordat.node.internal.imports.ClusterImport;
import io.concordat.node.internal.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a cluster's directory from a backup. */
@Command(
        name = "restore",
        description = "Create the directory of a new cluster from a backup. The cluster has a new id and new"
                + " member keys. All sessions end, and new fences are greater than all old ones. Old keys are"
                + " admitted only by --epochs, --keep-key or --keep-all-keys, and those of members never. Clients need"
                + " the new cluster.toml. Stop the old cluster and wait for its"
                + " leases to end before you start this one.",
        footer = {
            "",
            "Examples:",
            "  concordat restore my.backup again --epochs ops/epochs && concordat cluster up again",
            "  concordat restore my.backup again --host n1.example,n2.example,n3.example --set jvm.heap=2GiB",
            "",
            "Exit status: 0 written, 2 DIR is not empty or an option is wrong, 7 the backup is damaged. After 2 and 7"
                    + " nothing was written."
        })
public final class RestoreCommand extends ResultCommand {
    private static final int USUAL_PORT = 7400;

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            converter = PathArguments.Source.class,
            description = "A file that `concordat backup` has written; - for stdin. It may also be a file from"
                    + " `etcdctl snapshot save`; the other options then have the same defaults as in init.")
    private Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "DIR", description = "A new or empty directory.")
    private Path directory = Path.of("");

    @Option(names = "--protocol", paramLabel = "raft|pbft", description = "The protocol (default: as in the backup).")
    private @Nullable String protocol;

    @Mixin
    private UnusedOptions unused = new UnusedOptions();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "The number of nodes (default: the number of voters in the backup).")
    private @Nullable Integer nodes;

    @Option(
            names = "--host",
            split = ",",
            paramLabel = "H[,H…]",
            description = "One host for all nodes, or one per node (default: the hosts in the backup).")
    private List<String> hosts = List.of();

    @Option(
            names = "--base-port",
            paramLabel = "P",
            description = "The first port of the first node (default: as in the backup, or 7400 with --host).")
    private @Nullable Integer basePort;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting, as `concordat config docs` lists them; repeatable. A backup does not"
                    + " contain the settings of node.toml.")
    private Map<String, String> settings = new TreeMap<>();

    @Option(
            names = "--epochs",
            paramLabel = "FILE",
            description = "The newest file epochs of the old cluster. Admits the clients and administrators that it"
                    + " had last, with their last rights.")
    private @Nullable Path epochs;

    @Option(
            names = "--keep-key",
            paramLabel = "NAME|KEY",
            description = "Admit this client or administrator of the old cluster. Repeatable.")
    private List<String> keptKeys = new ArrayList<>();

    @Option(
            names = "--keep-all-keys",
            description = "Admit the clients and administrators of the backup, even if they were revoked since.")
    private boolean keepsAllKeys;

    @Mixin
    private SecretOption secret = new SecretOption();

    @Mixin
    private FloorOption floor = new FloorOption();

    @Override
    public Integer call() throws IOException {
        Warnings warnings = new Warnings();
        if (protocol != null) {
            protocol = unused.protocol(ClusterFile.protocolName(protocol), settings.get("protocol"));
        }
        if (ClusterImport.accepts(file)) {
            String content = "it has the data of " + file + ", but native clients need new keys and rights";
            return report(imported(warnings), content, warnings);
        }
        RestoredCluster made = restored(warnings);
        return report(made, BackupCommand.upTo(made.indexes()) + ". Give clients the new cluster.toml", warnings);
    }

    private RestoredCluster imported(Warnings warnings) throws IOException {
        if (secret.file().isPresent()) {
            throw ConfigRefused.usage(file + " is not the backup of a cluster with a secret", "no secret");
        }
        if (epochs != null || !keptKeys.isEmpty() || keepsAllKeys) {
            throw ConfigRefused.usage(file + " contains no keys to keep", "no --epochs, --keep-key or --keep-all-keys");
        }
        String chosen =
                ClusterFile.protocolName(protocol != null ? protocol : settings.getOrDefault("protocol", "raft"));
        int count = nodes != null ? nodes : hosts.size() > 1 ? hosts.size() : GroupSize.smallest(chosen);
        List<String> where = hosts.isEmpty() ? List.of("127.0.0.1") : hosts;
        ClusterInit layout = new ClusterInit(
                directory, chosen, count, where, basePort != null ? basePort : USUAL_PORT, settings, false);
        return ClusterImport.from(file, layout, floor.least, warnings);
    }

    private RestoredCluster restored(Warnings warnings) throws IOException {
        ClusterRestore restore = ClusterRestore.from(file).hosts(hosts);
        if (protocol != null) {
            restore.set("protocol", protocol);
        }
        if (nodes != null) {
            restore.nodes(nodes);
        }
        if (basePort != null) {
            restore.basePort(basePort);
        }
        if (epochs != null) {
            restore.epochs(epochs);
        }
        if (keepsAllKeys) {
            restore.keepAllKeys();
        }
        keptKeys.forEach(restore::keepKey);
        settings.forEach(restore::set);
        secret.file().ifPresent(restore::secret);
        restore.floor(floor.least).onWarning(warnings);
        return restore.into(directory);
    }

    private int report(RestoredCluster made, String content, Warnings warnings) throws IOException {
        String advice = GroupSize.advice(made.protocol(), made.nodes().size());
        if (!advice.isEmpty()) {
            Output.say("note: " + advice + ".");
        }
        NewMembers members = NewMembers.in(directory);
        secret.file().ifPresent(given -> members.noteIfSecretIsVoid());
        Map<String, Object> facts = facts(made, directory);
        facts.put("members", members.json());
        warnings.addTo(facts);
        output.result(
                facts,
                "made " + directory + ": " + made.nodes().size() + " nodes, " + made.protocol() + "; "
                        + content + ". Start it when the old cluster has stopped and its leases have ended"
                        + members.directories().stream()
                                .map(line -> "\n" + line)
                                .collect(Collectors.joining()));
        return 0;
    }

    static Map<String, Object> facts(RestoredCluster made, Path directory) {
        return Json.object(
                "cluster", made.id(),
                "directory", directory.toString(),
                "protocol", made.protocol(),
                "nodes", made.nodes().size(),
                "floor", made.floor(),
                "groups", made.indexes());
    }
}
