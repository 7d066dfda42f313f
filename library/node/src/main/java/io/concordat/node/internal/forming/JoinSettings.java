package io.concordat.node.internal.forming;

import io.concordat.change.Configuration;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.NodeFile;
import io.concordat.files.TlsSettings;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.node.internal.directory.InitialSettings;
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
        MemoryPlan.completeNode(own);
        return new JoinSettings(Settings.of(own), tls.forMember());
    }

    /** The settings, with a heap that suffices for {@code agreed}. */
    public Settings fitting(Configuration agreed) {
        return InitialSettings.ofNewMember(HeapDemand.of(agreed), own);
    }
}
