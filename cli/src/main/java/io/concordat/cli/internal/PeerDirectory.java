package io.concordat.cli.internal;

import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.TlsSettings;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.platform.internal.PartialFile;
import io.concordat.platform.internal.PartialFile.Access;
import io.concordat.platform.internal.PartialFile.Content;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.remote.internal.forming.PeerLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a cluster that the environment names by its peers and its secret. Commands read it as one that init
 * has written, and keep their sessions in it.
 */
public final class PeerDirectory {
    /** The environment is that of the process, so the peers are asked once. */
    private static @Nullable Path found;

    private PeerDirectory() {}

    /** Null if the environment names no peers. */
    static synchronized @Nullable Path ofEnvironment(Duration timeout) {
        String peers = Arguments.variable(FormSettings.PEERS_VARIABLE);
        if (found == null && !peers.isEmpty()) {
            String secret = Arguments.variable(FormSettings.SECRET_VARIABLE);
            if (secret.isEmpty()) {
                throw CommandFailed.usage(
                        FormSettings.PEERS_VARIABLE + " is set, and " + FormSettings.SECRET_VARIABLE + " is not",
                        "both, or --cluster DIR");
            }
            TlsCertificates certificates = TlsSettings.ofEnvironment().forClient();
            found = store(clusters(), PeerLookup.find(peers, Arguments.path(secret), certificates, timeout));
        }
        return found;
    }

    /** Whether {@code path} is in such a directory. Operators do not know of it, and may delete it at any time. */
    public static boolean holds(Path path) {
        return path.toAbsolutePath()
                .normalize()
                .startsWith(clusters().toAbsolutePath().normalize());
    }

    private static Path clusters() {
        String state = Arguments.variable("XDG_STATE_HOME");
        String own = state.isEmpty() ? Arguments.variable("HOME") + "/.local/state" : state;
        return Arguments.path(own).resolve("concordat/clusters");
    }

    private static Path store(Path clusters, PeerLookup lookup) {
        ClusterFile first = lookup.cluster().first();
        Path directory = clusters.resolve(first.id().toHex());
        try {
            Files.createDirectories(directory);
            replace(directory.resolve(ClientFile.NAME), lookup.identity().write());
            replace(directory.resolve(ClientFile.ADMIN), lookup.identity().write());
            replace(directory.resolve(ClusterFile.NAME), first.write());
            EpochsFile.write(directory, lookup.cluster().history());
            return directory;
        } catch (IOException e) {
            throw CommandFailed.usage(
                    "the files of the cluster cannot be stored: " + FileErrors.describe(e),
                    "XDG_STATE_HOME that names a writable directory");
        }
    }

    /** Other commands may read the file meanwhile. */
    private static void replace(Path file, String content) throws IOException {
        if (Files.exists(file) && Files.readString(file).equals(content)) {
            return;
        }
        try (PartialFile next = PartialFile.ofShared(file)) {
            next.write(Content.of(content), Access.SECRET);
            next.publish();
        }
    }
}
