package io.concordat.cli.backup;

import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.PathArguments;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.cli.internal.Warnings;
import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.PathTarget;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.Backup;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.internal.connection.KnownCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a backup of a running cluster. */
@Command(
        name = "backup",
        description = "Write the state of all groups of the running cluster to one file. The file includes every"
                + " command that was answered before the backup began. It contains no private key, but all data,"
                + " and the password hashes of etcd's users. Needs the"
                + " cluster's admin.toml.",
        footer = {
            "",
            "Examples:",
            "  concordat backup my.backup --cluster my && concordat verify my.backup",
            "  concordat backup - --cluster my | gzip > my.backup.gz",
            "",
            "Exit status: 0 it is durable, 1 the nodes write no snapshot (SNAPSHOT_REFUSED), 2 FILE is another kind of"
                    + " file, 3 no quorum, 8 the key is not an administrator's."
        })
public final class BackupCommand extends ResultCommand {
    @Parameters(
            paramLabel = "FILE",
            converter = PathArguments.Destination.class,
            description = "A new file, or an earlier backup, which is replaced when the new one is complete; -"
                    + " for stdout.")
    private Path file = Path.of("");

    @Option(
            names = "--cluster",
            paramLabel = "DIR",
            description = "The cluster's directory (default: CONCORDAT_CLUSTER, or else the nearest directory"
                    + " upward that has a cluster.toml).")
    private @Nullable Path cluster;

    @Option(names = "--timeout", paramLabel = "TIME", description = "How long to keep trying each step (default 30s).")
    private Duration timeout = Duration.ofSeconds(30);

    @Override
    public Integer call() throws IOException {
        Path directory = ClientOptions.reached(cluster, timeout);
        ClusterFile first = ClusterFile.read(directory.resolve(ClusterFile.NAME));
        ClientFile identity = ClientFile.read(directory.resolve(ClientFile.ADMIN));
        try (ConcordatAdmin admin = ConcordatAdmin.of(
                KnownCluster.addressedBy(directory, first, EpochsFile.readAsClient(directory, first)),
                ClientIdentity.in(directory, identity),
                timeout)) {
            Warnings warnings = new Warnings();
            Backup written = admin.backup(file, warnings);
            if (PathTarget.of(file).descriptor() == 1) {
                output.leaveStdout();
            }
            Map<String, Object> facts = Json.object(
                    "file", file.toString(),
                    "bytes", written.bytes(),
                    "epoch", written.epoch(),
                    "groups", written.indexes());
            warnings.addTo(facts);
            output.result(facts, "wrote " + file + ": " + written.bytes() + " bytes; " + upTo(written.indexes()));
        }
        return 0;
    }

    static String upTo(Map<String, Long> indexes) {
        return indexes.entrySet().stream()
                .map(group -> "group " + group.getKey() + " up to index " + group.getValue())
                .collect(Collectors.joining(", "));
    }
}
