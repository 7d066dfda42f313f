package io.concordat.spring.internal;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Described in {@code spring-configuration-metadata.json}. A misspelt name stops the start. */
@ConfigurationProperties(prefix = "concordat.member", ignoreUnknownFields = false)
record MemberProperties(
        @Nullable String directory, @DefaultValue("cluster") Mode mode, @DefaultValue Map<String, String> settings) {
    enum Mode {
        CLUSTER,
        SINGLE,
        IN_MEMORY
    }

    /** Bound as text: Spring would look for a relative {@link Path} on the class path and in the servlet context. */
    Path home() {
        if (directory == null || directory.isBlank()) {
            throw new IllegalArgumentException("concordat.member.directory is empty: name the directory of this member,"
                    + " such as DIR/node-1 after `concordat init DIR`");
        }
        return Path.of(directory.strip());
    }
}
