package io.concordat.remote;

import io.concordat.files.ClientFile;
import io.concordat.files.ClientIdentity;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.TlsSettings;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.remote.internal.connection.KnownCluster;
import io.concordat.remote.internal.forming.PeerLookup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Where a program's client or administrator finds its cluster and its identity. */
@FunctionalInterface
interface ClientSource {
    record Found(KnownCluster cluster, ClientIdentity identity) {}

    /** A client or an administrator. */
    @FunctionalInterface
    interface Opening<T> {
        T of(KnownCluster cluster, ClientIdentity identity, Duration timeout);
    }

    /** {@code chosen} take precedence over the source's own settings. */
    Found find(TlsSettings chosen, Duration timeout);

    /** Throws {@link IllegalArgumentException} for what cannot be used. */
    default <T> T open(Opening<T> opening, Map<String, String> settings, Duration timeout) {
        try {
            Found found = find(TlsSettings.of(settings, TlsSettings.WORKING_DIRECTORY), timeout);
            // A client connects only with its first request.
            TlsSettings.refuseUnused(found.cluster.first(), found.identity.certificates());
            return opening.of(found.cluster, found.identity, timeout);
        } catch (ConfigRefused e) {
            throw e.asIllegalArgument();
        }
    }

    static ClientSource files(Path clientFile, Path clusterFile) {
        return (chosen, timeout) -> {
            ClientFile file = readIdentity(clientFile, clusterFile);
            return new Found(
                    KnownCluster.read(clusterFile),
                    new ClientIdentity(
                            file, TlsSettings.ofClient(clientFile).with(chosen).forClient()));
        };
    }

    /** The path of the cluster file is often derived from that of the identity, so one mistake spoils both. */
    private static ClientFile readIdentity(Path clientFile, Path clusterFile) {
        try {
            return ClientFile.read(clientFile);
        } catch (ConfigRefused e) {
            throw Files.notExists(clusterFile)
                    ? new ConfigRefused(e.code(), e.getMessage() + "; there is no file " + clusterFile, e.expected())
                    : e;
        }
    }

    /** {@code name}: that of the file whose content {@code identityToml} is. */
    static ClientSource text(String identityToml, String name, String clusterToml) {
        String origin = "the text of " + name;
        return (chosen, timeout) -> new Found(
                KnownCluster.of(ClusterFile.parse(clusterToml, "the text of " + ClusterFile.NAME)),
                new ClientIdentity(
                        ClientFile.parse(identityToml, origin),
                        TlsSettings.ofClient(identityToml, origin).with(chosen).forClient()));
    }

    static ClientSource peers(String peers, Path secretFile) {
        return (chosen, timeout) -> {
            TlsCertificates certificates =
                    TlsSettings.ofEnvironment().with(chosen).forClient();
            PeerLookup found = PeerLookup.find(peers, secretFile, certificates, timeout);
            return new Found(
                    new KnownCluster(found.cluster().first(), found.cluster().history(), null),
                    new ClientIdentity(found.identity(), certificates));
        };
    }
}
