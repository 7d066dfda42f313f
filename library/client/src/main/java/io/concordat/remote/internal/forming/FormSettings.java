package io.concordat.remote.internal.forming;

import io.concordat.files.ConfigRefused;
import io.concordat.files.EnvironmentSettings;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.text.SavedText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The keys and environment variables with which a node forms a cluster. */
public final class FormSettings {
    public static final String PEERS = "form.peers";
    public static final String SELF = "form.self";
    public static final String SECRET_FILE = "form.secret-file";
    public static final String CLUSTER_ID = "form.cluster-id";
    public static final String LEARNER = "form.learner";
    public static final String TIMEOUT = "form.timeout";

    public static final String PEERS_VARIABLE = "CONCORDAT_PEERS";
    public static final String SELF_VARIABLE = "CONCORDAT_SELF";
    public static final String SECRET_VARIABLE = "CONCORDAT_SECRET_FILE";
    public static final String SETTINGS_VARIABLE = EnvironmentSettings.VARIABLE;

    private FormSettings() {}

    /** Whether the settings ask for a list of peers, even if a part is missing. */
    public static boolean forms(Map<String, String> settings) {
        return settings.containsKey(PEERS) || settings.containsKey(SELF);
    }

    /**
     * Adds what the environment says and {@code given} does not. Clients use the same variables for peers and secret,
     * so those alone do not concern a node that has its directory. Throws {@link ConfigRefused}.
     */
    public static SortedMap<String, String> complete(
            Path home, Map<String, String> given, Map<String, String> environment) {
        SortedMap<String, String> all = new TreeMap<>();
        put(all, SELF, environment.get(SELF_VARIABLE));
        if (forms(given) || forms(all) || Files.notExists(home.resolve(NodeFile.NAME))) {
            put(all, PEERS, environment.get(PEERS_VARIABLE));
        }
        if (forms(given) || forms(all)) {
            put(all, SECRET_FILE, environment.get(SECRET_VARIABLE));
            all.putAll(EnvironmentSettings.read(environment));
        }
        all.putAll(given);
        return all;
    }

    private static void put(Map<String, String> settings, String key, @Nullable String value) {
        if (value != null && !value.isBlank()) {
            settings.put(key, SavedText.withoutMark(value));
        }
    }
}
