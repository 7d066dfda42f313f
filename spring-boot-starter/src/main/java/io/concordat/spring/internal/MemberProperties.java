package io.concordat.spring.internal;

import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** Described in {@code spring-configuration-metadata.json}. A misspelt name stops the start. */
@ConfigurationProperties(prefix = "concordat.member", ignoreUnknownFields = false)
record MemberProperties(
        @Nullable String directory,
        @Nullable String peers,
        @Nullable String self,
        @Nullable String secretFile,
        @DefaultValue("cluster") Mode mode,
        @DefaultValue Map<String, String> settings) {
    enum Mode {
        CLUSTER,
        SINGLE,
        IN_MEMORY
    }

    /**
     * The settings under the names of {@code node.toml}. Spring does not relax the keys of a map, and the name of an
     * environment variable has no dash. Of two spellings the first wins, because its source has precedence.
     */
    Map<String, String> settingsByKey() {
        Map<String, String> byKey = new LinkedHashMap<>();
        Optional.ofNullable(peers).ifPresent(list -> byKey.put("form.peers", list));
        Optional.ofNullable(self).ifPresent(name -> byKey.put("form.self", name));
        Optional.ofNullable(secretFile)
                .map(file -> PropertyPaths.of("concordat.member.secret-file", file))
                .ifPresent(file -> byKey.put("form.secret-file", file.toString()));
        settings.forEach((spelling, value) -> byKey.putIfAbsent(key(spelling), value));
        return byKey;
    }

    private static String key(String spelling) {
        return ConfigKeys.all().stream()
                .map(ConfigKey::name)
                .filter(name -> withoutSeparators(name).equalsIgnoreCase(withoutSeparators(spelling)))
                .findFirst()
                .orElse(spelling);
    }

    private static String withoutSeparators(String name) {
        return name.replaceAll("[-._]", "");
    }

    Path home() {
        if (directory == null || directory.isBlank()) {
            throw new IllegalArgumentException("concordat.member.directory is empty: name the directory of this member,"
                    + " such as DIR/node-1 after `concordat init DIR`, or an empty one with concordat.member.peers");
        }
        return PropertyPaths.of("concordat.member.directory", directory);
    }
}
