package io.concordat.node.internal.founding;

import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;

/** What the directories of founders and of the administrator have in common. */
final class PartyFiles {
    private PartyFiles() {}

    /** Refuses a directory with other files than {@code names} and their unfinished copies. */
    static void requireOnly(Path directory, Set<String> names) throws IOException {
        if (Files.isRegularFile(directory)) {
            throw ConfigRefused.usage(directory + " is not a directory", "a new or empty directory");
        }
        for (Path entry : Files.exists(directory) ? Volume.list(directory) : List.<Path>of()) {
            if (!names.contains(String.valueOf(entry.getFileName()).replaceFirst("\\.part$", ""))) {
                throw ConfigRefused.usage(
                        directory + " contains " + entry.getFileName() + "; nothing was touched",
                        "a new or empty directory");
            }
        }
    }

    /** Generates and stores the key at the first call. */
    static Ed25519Key clientKey(Path file) throws IOException {
        if (Files.notExists(file)) {
            DurableFiles.replaceSecret(file, new ClientFile(Ed25519Key.generate(new SecureRandom()), false).write());
        }
        return ClientFile.read(file).key();
    }

    /** Whether the directory has a {@code cluster.toml}. Refuses that of another cluster. */
    static boolean hasCluster(Path directory, FoundingTerms terms) {
        Path file = directory.resolve(ClusterFile.NAME);
        if (Files.notExists(file)) {
            return false;
        }
        Bytes id = ClusterFile.read(file).id();
        if (!id.equals(terms.cluster())) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_CLUSTER,
                    directory + " belongs to cluster " + id.toHex() + ", but these lines and settings give "
                            + terms.cluster().toHex() + "; nothing was touched",
                    "those of its founding. To correct a mistake, see docs/operate/founding.md");
        }
        return true;
    }
}
