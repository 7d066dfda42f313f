package io.concordat.cli.change;

import io.concordat.cli.internal.Output;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.node.internal.directory.InitialSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Generates {@code docs/operate/configuration.md}. Its tables come from the code, so they cannot become outdated. */
final class ConfigurationPage {
    /** What most operators decide on, in the order in which they meet it. */
    private static final List<String> FIRST = List.of(
            "protocol",
            "services",
            "groups",
            "jvm.heap",
            "limits.command-bytes",
            "limits.state-bytes",
            "limits.state-bytes-per-client",
            "raft.election-timeout",
            "pbft.request-timeout",
            "http.enabled",
            "listen");

    private ConfigurationPage() {}

    static String markdown() throws IOException {
        SortedMap<String, String> ofInit =
                InitialSettings.plan(Map.of(), 1, Settings.NONE).settings().values();
        Function<ConfigKey, String> row = key -> String.format(
                "| `%s` | %s | %s | %s | %s |",
                key.name(),
                key.scope().file(),
                (key.otherwise().isEmpty() ? "" : "`" + key.otherwise() + "`")
                        + (ofInit.containsKey(key.name()) ? "; `init` writes `" + ofInit.get(key.name()) + "`" : ""),
                key.bounds(),
                key.doc());
        List<ConfigKey> others = ConfigKeys.all().stream()
                .filter(key -> !FIRST.contains(key.name()))
                .toList();
        try (InputStream text = Output.class.getResourceAsStream("/io/concordat/cli/configuration.txt")) {
            return new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8)
                    .replace(
                            "{{first}}",
                            rows(FIRST.stream().map(ConfigKeys::named).toList(), row))
                    .replace("{{keys}}", rows(others, row));
        }
    }

    private static String rows(Collection<ConfigKey> keys, Function<ConfigKey, String> row) {
        return keys.stream().map(row).collect(Collectors.joining("\n"));
    }
}
