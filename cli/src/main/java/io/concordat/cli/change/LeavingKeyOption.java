package io.concordat.cli.change;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.files.ClientFile;
import io.concordat.remote.ConcordatAdmin;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The client key of a founder that leaves, for a cluster that has not recorded it. */
final class LeavingKeyOption {
    @Option(
            names = "--client-key",
            paramLabel = "FILE|KEY|none",
            description = "The client.toml or the public key of NODE's client key, or none if it has none. Only a"
                    + " cluster from before release 0.16 asks for it.")
    private @Nullable String given;

    /** The same connection, which ends that key with {@code node}. */
    ConcordatAdmin of(int node, ConcordatAdmin admin) {
        return given == null ? admin : admin.withClientKeysOfNodes(Map.of(node, key(given)));
    }

    private static Bytes key(String text) {
        if (text.equalsIgnoreCase("none")) {
            return Bytes.EMPTY;
        }
        if (text.matches("\\p{XDigit}{64}")) {
            return Bytes.fromHex(text);
        }
        if (!new File(text).exists()) {
            throw CommandFailed.usage(
                    "--client-key is neither a file nor a public key",
                    "the node's client.toml, 64 digits from `concordat client ls`, or none");
        }
        return ClientFile.read(Path.of(text)).key().publicKey();
    }
}
