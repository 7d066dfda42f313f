package io.concordat.cli.proof;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.Output;
import io.concordat.client.Proofs;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.protocol.Receipt;
import io.concordat.remote.ClusterConnection;
import io.concordat.remote.Protocols;
import io.concordat.remote.internal.EpochProofs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The cluster, the output and {@code --receipt}: mixed into every command that writes. */
public final class WriteOptions {
    /** Each command of the program has a session of its own, with one request in it. */
    private static final long FIRST = 1;

    @Mixin
    public final ClientOptions target = new ClientOptions();

    @Mixin
    public final Output output = new Output();

    @Option(
            names = "--receipt",
            paramLabel = "FILE",
            description = "Save what proves to others that the group executed this and what came of it (PBFT);"
                    + " check it with `verify`.")
    private @Nullable Path file;

    /** Connects, and fails when there could be no receipt afterwards although one is asked for. */
    public ClusterConnection connect() {
        ClusterConnection connection = target.connect();
        try {
            if (file != null) {
                requireReceipts(connection.refresh(), file);
            }
            return connection;
        } catch (CommandFailed e) {
            connection.close();
            throw e;
        }
    }

    private static void requireReceipts(ClusterFile cluster, Path wanted) {
        if (!Protocols.named(cluster.protocol()).proofs().certifies()) {
            throw CommandFailed.usage(
                    "--receipt: members of a " + cluster.protocol() + " group sign nothing that proves an execution",
                    "a cluster made with --protocol pbft, or switched to it");
        }
        Path folder = wanted.toAbsolutePath().getParent();
        if (Files.isDirectory(wanted) || folder == null || !Files.isDirectory(folder)) {
            throw CommandFailed.usage("--receipt: cannot write " + wanted, "a file in a directory that exists");
        }
    }

    /** Asks for the receipt of the one command of {@code session}, and saves it. Does nothing without --receipt. */
    public void saveReceipt(ClusterConnection connection, Bytes session) {
        Path wanted = file;
        if (wanted == null) {
            return;
        }
        int group = connection.present().group(target.group()).id();
        Supplier<EpochProofs> keys =
                () -> ProofFile.keys(connection.cluster(), connection.client().history());
        Receipt receipt = ClientOptions.await(
                Proofs.through(connection.client())
                        .receipt(session, FIRST, part -> keys.get().check(group, part), target.timeout()),
                target.timeout());
        try {
            Files.writeString(wanted, keys.get().toJson(receipt) + "\n");
        } catch (IOException | MalformedException e) {
            throw new CommandFailed(ErrorCode.NO_RECEIPT, "cannot write " + wanted + ": " + e, "");
        }
    }
}
