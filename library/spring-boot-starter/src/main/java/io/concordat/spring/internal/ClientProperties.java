package io.concordat.spring.internal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Described in {@code spring-configuration-metadata.json}. A misspelt name stops the start. */
@ConfigurationProperties(prefix = "concordat.client", ignoreUnknownFields = false)
record ClientProperties(
        @Nullable String file,
        @Nullable String clusterFile,
        @Nullable List<String> peers,
        @Nullable String secretFile,
        @Nullable Duration timeout,
        @DefaultValue Map<String, String> settings) {
    ClientProperties {
        if (file != null && file.isBlank()) {
            throw new IllegalArgumentException("concordat.client.file is empty: name a client.toml");
        }
        if ((peers == null) != (secretFile == null) || (peers != null && (file != null || clusterFile != null))) {
            throw new IllegalArgumentException(
                    "a client has either concordat.client.file, or concordat.client.peers and"
                            + " concordat.client.secret-file");
        }
        if (timeout != null && timeout.toMillis() < 1) {
            throw new IllegalArgumentException("concordat.client.timeout must be at least 1ms, not " + timeout);
        }
    }
}
