package io.concordat.files;

import io.concordat.net.internal.certificate.CredentialFiles;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.certificate.TlsCertificates.Required;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code tls.*} of a member or a client. All methods refuse with {@link ConfigRefused}.
 *
 * @param values with absolute paths
 */
public record TlsSettings(SortedMap<String, String> values) {
    static final String CERTIFICATE = "tls.certificate";
    static final String KEY = "tls.key";
    static final String AUTHORITIES = "tls.ca";
    static final String PASSWORD = "tls.password-file";
    static final String REQUIRE = "tls.require";

    public static final String PREFIX = "tls.";

    /** The base of paths that no file has named. */
    public static final Path WORKING_DIRECTORY = Path.of("");

    public TlsSettings {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Ignores the other settings. Relative paths begin in {@code base}. */
    public static TlsSettings of(Map<String, String> settings, Path base) {
        SortedMap<String, String> values = new TreeMap<>();
        settings.forEach((key, value) -> {
            if (key.startsWith(PREFIX)) {
                ConfigKeys.named(key).check(value);
                values.put(key, key.equals(REQUIRE) ? value : absolute(key, value, base));
            }
        });
        return new TlsSettings(values);
    }

    private static String absolute(String key, String path, Path base) {
        try {
            return base.resolve(path).toAbsolutePath().toString();
        } catch (InvalidPathException e) {
            throw ConfigRefused.usage(key + ": " + e.getMessage(), "a path");
        }
    }

    /**
     * Those in a client's {@code file}. If it has none, they are those of the node in whose directory it lies, or else
     * those of the environment.
     */
    public static TlsSettings ofClient(Path file) {
        Path directory = file.toAbsolutePath().resolveSibling("");
        for (Path source : new Path[] {file, directory.resolve(NodeFile.NAME)}) {
            if (Files.isRegularFile(source) && Files.isReadable(source)) {
                TlsSettings found = parse(TomlFile.content(source), source.toString(), directory);
                if (!found.values.isEmpty()) {
                    return found;
                }
            }
        }
        return ofEnvironment();
    }

    /** As above, for the content of such a file. */
    public static TlsSettings ofClient(String text, String origin) {
        TlsSettings found = parse(text, origin, WORKING_DIRECTORY);
        return found.values.isEmpty() ? ofEnvironment() : found;
    }

    private static TlsSettings parse(String text, String origin, Path base) {
        // Most files have none, and a short command should not parse them twice.
        return of(text.contains("tls") ? TomlFile.parse(text, origin, true).under(PREFIX) : Map.of(), base);
    }

    public static TlsSettings ofEnvironment() {
        return of(EnvironmentSettings.read(System.getenv()), WORKING_DIRECTORY);
    }

    /** {@code more} take precedence. */
    public TlsSettings with(TlsSettings more) {
        SortedMap<String, String> all = new TreeMap<>(values);
        all.putAll(more.values);
        return new TlsSettings(all);
    }

    /** Reads the files. Null if none are named. */
    public @Nullable TlsCertificates forMember() {
        return load(true);
    }

    /** As {@link #forMember}. A client may have authorities without a certificate of its own. */
    public @Nullable TlsCertificates forClient() {
        return load(false);
    }

    private @Nullable TlsCertificates load(boolean member) {
        CredentialFiles files = new CredentialFiles(path(CERTIFICATE), path(KEY), path(AUTHORITIES), path(PASSWORD));
        Required required =
                Required.valueOf(values.getOrDefault(REQUIRE, "none").toUpperCase(Locale.ROOT));
        if (required == Required.NONE && values.keySet().stream().allMatch(REQUIRE::equals)) {
            return null;
        }
        if (files.authorities() == null) {
            throw missing(AUTHORITIES, "the file of the authorities whose certificates are trusted");
        }
        if (files.certificate() == null && (member || files.key() != null)) {
            throw missing(CERTIFICATE, "the file of the " + (member ? "node's" : "client's") + " own certificate");
        }
        try {
            return new TlsCertificates(files, required, member);
        } catch (IOException e) {
            throw ConfigRefused.usage("the TLS files cannot be used: " + e.getMessage(), "");
        }
    }

    /** Somebody who names certificates must not get plain connections in silence. */
    public static void refuseUnused(ClusterFile cluster, @Nullable TlsCertificates certificates) {
        if (certificates != null && !cluster.tls()) {
            throw ConfigRefused.usage(
                    AUTHORITIES + " is set, but the cluster was created without TLS",
                    "no setting of tls, or a cluster that was created without --insecure");
        }
    }

    private ConfigRefused missing(String key, String expected) {
        return ConfigRefused.usage(key + " is missing beside " + String.join(" and ", values.keySet()), expected);
    }

    private @Nullable Path path(String key) {
        String name = values.get(key);
        return name == null ? null : Path.of(name);
    }
}
