package io.concordat.remote;

import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Connects a client or an administrator with settings from the program. Not thread-safe.
 *
 * <pre>{@code
 * ClientBuilder.files(Path.of("c/client.toml")).set("tls.ca", "/etc/tls/ca.crt").connect()
 * }</pre>
 */
public final class ClientBuilder {
    private final ClientSource source;
    private final SortedMap<String, String> settings = new TreeMap<>();
    private @Nullable Duration timeout;

    private ClientBuilder(ClientSource source) {
        this.source = source;
    }

    /** The identity in {@code clientFile}, with {@code cluster.toml} in the same directory. */
    public static ClientBuilder files(Path clientFile) {
        return files(clientFile, clientFile.resolveSibling(ClusterFile.NAME));
    }

    /** As {@link ConcordatClient#connect(Path, Path, Duration)}. */
    public static ClientBuilder files(Path clientFile, Path clusterFile) {
        return new ClientBuilder(ClientSource.files(clientFile, clusterFile));
    }

    /** As {@link ConcordatClient#connectWithText}. */
    public static ClientBuilder text(String clientToml, String clusterToml) {
        return new ClientBuilder(ClientSource.text(clientToml, ClientFile.NAME, clusterToml));
    }

    /** As {@link ConcordatClient#connectToPeers}. */
    public static ClientBuilder peers(String peers, Path secretFile) {
        return new ClientBuilder(ClientSource.peers(peers, secretFile));
    }

    /** How long a call may take. By default it is 10 seconds, and a minute for an administrator. */
    public ClientBuilder timeout(Duration limit) {
        timeout = Objects.requireNonNull(limit, "limit");
        return this;
    }

    /**
     * Sets {@code tls.ca}, {@code tls.certificate}, {@code tls.key}, {@code tls.password-file} or {@code tls.require},
     * in place of the value in the client's file. A relative path begins in the working directory.
     *
     * @throws IllegalArgumentException for the key of another subject
     */
    public ClientBuilder set(String key, String value) {
        if (!key.startsWith(TlsSettings.PREFIX)) {
            throw new IllegalArgumentException("a client has no setting '" + key + "', only those of tls, as tls.ca");
        }
        settings.put(key, Objects.requireNonNull(value, key));
        return this;
    }

    /** Throws {@link IllegalArgumentException} for a file, a text or a setting that cannot be used. */
    public ConcordatClient connect() {
        return source.open(
                ConcordatClient::new, settings, Objects.requireNonNullElse(timeout, ConcordatClient.USUAL_TIMEOUT));
    }

    /** As {@link #connect}, with the identity of an administrator. */
    public ConcordatAdmin connectAsAdmin() {
        return source.open(
                ConcordatAdmin::of, settings, Objects.requireNonNullElse(timeout, ConcordatAdmin.USUAL_TIMEOUT));
    }
}
