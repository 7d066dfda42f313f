package io.concordat.cli.proof;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.PathArguments;
import io.concordat.client.internal.group.Proofs;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.FileErrors;
import io.concordat.files.OutputFile;
import io.concordat.protocol.Receipt;
import io.concordat.remote.internal.EpochProofs;
import io.concordat.remote.internal.Protocols;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.io.IOException;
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
            converter = PathArguments.Destination.class,
            description = "Save a receipt, which proves to others that the group executed this command, and with"
                    + " which result (PBFT only). Check it with `verify`. With -, the receipt goes to stdout"
                    + " and the result to stderr.")
    private @Nullable Path file;

    private @Nullable OutputFile opened;

    public boolean wantsReceipt() {
        return file != null;
    }

    /** Connects, and fails when there could be no receipt afterwards although one is asked for. */
    public ClusterConnection connect() {
        if (file != null && opened == null) {
            try {
                opened = output.open(file);
            } catch (IOException e) {
                throw CommandFailed.of(e);
            }
        }
        ClusterConnection connection = target.connect();
        try {
            if (file != null) {
                requireReceipts(connection.refresh());
            }
            return connection;
        } catch (CommandFailed e) {
            connection.close();
            throw e;
        }
    }

    private static void requireReceipts(ClusterFile cluster) {
        if (!Protocols.named(cluster.protocol()).proofs().certifies()) {
            throw CommandFailed.usage(
                    "--receipt: members of a " + cluster.protocol() + " group sign nothing that proves an execution",
                    "a cluster made with --protocol pbft, or switched to it");
        }
    }

    /** Asks for the receipt of the one command of {@code session}, and saves it. Does nothing without --receipt. */
    public void saveReceipt(ClusterConnection connection, Bytes session) {
        OutputFile wanted = opened;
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
        String text;
        try {
            text = keys.get().toJson(receipt);
        } catch (MalformedException e) {
            throw new CommandFailed(ErrorCode.NO_RECEIPT, "the receipt is malformed: " + e.getMessage(), "");
        }
        try (wanted) {
            wanted.finish(text + "\n");
        } catch (IOException e) {
            // Nodes do not give it a second time.
            throw new CommandFailed(ErrorCode.NO_RECEIPT, FileErrors.describe(e) + "\n" + text, "")
                    .next("The command was executed: do not repeat it. Its receipt is in this message.");
        }
    }
}
