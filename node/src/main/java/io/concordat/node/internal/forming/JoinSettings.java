package io.concordat.node.internal.forming;

import io.concordat.change.Configuration;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.HeapBudget;
import io.concordat.files.NodeFile;
import io.concordat.files.TlsSettings;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.node.internal.directory.InitialLimits;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a joining node writes into its {@code node.toml}. Methods refuse with {@link ConfigRefused}. */
public record JoinSettings(Settings own, @Nullable TlsCertificates certificates) {
    public static JoinSettings of(Map<String, String> settings) {
        TreeMap<String, String> own = new TreeMap<>(settings);
        ConfigKeys.check(own, ConfigKey.Scope.NODE, NodeFile.NAME);
        // The directory is still empty, so a relative path cannot begin there.
        TlsSettings tls = TlsSettings.of(own, TlsSettings.WORKING_DIRECTORY);
        tls = tls.values().isEmpty() ? TlsSettings.ofEnvironment() : tls;
        own.putAll(tls.values());
        InitialLimits.addToNode(own);
        return new JoinSettings(Settings.of(own), tls.forMember());
    }

    /** The settings, if their heap suffices for {@code agreed}. */
    public Settings fitting(Configuration agreed) {
        HeapBudget.check(agreed.settings(), agreed.groups().size(), ConfigKeys.bytes(own, "jvm.heap"));
        return own;
    }
}
