package io.concordat.cli.command;

import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.Output;
import io.concordat.cli.ResultCommand;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.NodeFile;
import io.concordat.node.Json;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** What the program says about itself: error codes, configuration keys, completion. */
public final class ReferenceCommands {
    private ReferenceCommands() {}

    /** Explains error codes. */
    @Command(
            name = "errors",
            description = "Explain an error code, or list all.",
            footer = {"", "Examples:", "  concordat errors", "  concordat errors CAS_MISMATCH -o json"})
    public static final class ErrorsCommand extends ResultCommand {
        @Parameters(paramLabel = "CODE", arity = "0..1")
        private @Nullable String code;

        @Override
        public Integer call() {
            if (code == null) {
                output.list(Arrays.stream(ErrorCode.values())
                        .map(ErrorsCommand::row)
                        .toList());
                return 0;
            }
            ErrorCode found = ErrorCode.of(code)
                    .orElseThrow(() -> CommandFailed.usage(
                            "there is no error code '" + code + "'",
                            Arrays.stream(ErrorCode.values()).map(Enum::name).collect(Collectors.joining(", "))));
            boolean refused = found.outcome() == ErrorCode.Outcome.REFUSED;
            output.result(
                    row(found),
                    found + "\n  meaning: " + found.meaning()
                            + "\n  the command: " + (refused ? "was not executed" : "may have been executed")
                            + "\n  retried by the client: " + (found.retryable() ? "yes" : "no")
                            + "\n  exit status: " + found.exit() + "\n  next: " + found.next());
            return 0;
        }

        private static Map<String, Object> row(ErrorCode code) {
            Map<String, Object> row = Json.object("code", code.name(), "exit", code.exit());
            row.put("outcome", code.outcome().name().toLowerCase(Locale.ROOT));
            row.put("retryable", code.retryable());
            row.put("meaning", code.meaning());
            row.put("next", code.next());
            return row;
        }
    }

    /** Configuration keys and their effective values. */
    @Command(
            name = "config",
            description = "Every configuration key, and its effective value.",
            footer = {"", "Examples:", "  concordat config docs", "  concordat config print my/node-1 -o json"})
    public static final class ConfigCommand {
        @Command(name = "docs", description = "Every key with file, default and meaning.")
        int docs(
                @Option(names = "--markdown", description = "As docs/operate/configuration.md.") boolean markdown,
                @Mixin Output output)
                throws IOException {
            if (markdown) {
                String document = document();
                output.result(Map.of("markdown", document), document.stripTrailing());
                return 0;
            }
            List<Map<String, Object>> rows = new ArrayList<>();
            for (ConfigKey key : ConfigKeys.all()) {
                Map<String, Object> row =
                        Json.object("key", key.name(), "file", key.scope().file());
                row.put("default", key.otherwise());
                row.put("bounds", key.bounds());
                row.put("meaning", key.doc());
                rows.add(row);
            }
            output.list(rows);
            return 0;
        }

        /** {@code docs/operate/configuration.md}: a text of the program with a table made from the registry of keys. */
        private static String document() throws IOException {
            String keys = ConfigKeys.all().stream()
                    .map(key -> String.format(
                            "| `%s` | %s | %s | %s | %s |",
                            key.name(),
                            key.scope().file(),
                            key.otherwise().isEmpty() ? "" : "`" + key.otherwise() + "`",
                            key.bounds(),
                            key.doc()))
                    .collect(Collectors.joining("\n"));
            try (InputStream text = Output.class.getResourceAsStream("configuration.txt")) {
                return new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8)
                        .replace("{{keys}}", keys);
            }
        }

        @Command(name = "print", description = "Effective values and where they come from; of a node when named.")
        void print(
                @Parameters(paramLabel = "DIR/node-I", arity = "0..1") @Nullable Path home,
                @Mixin ClientOptions target,
                @Mixin Output output) {
            Path directory = home == null ? target.directory() : home;
            ClusterFile cluster = ClusterFile.read(directory.resolve(ClusterFile.NAME));
            Settings own = nodeSettings(directory, cluster);
            // Keys outside [settings] in cluster.toml.
            List<String> groups = cluster.groups().stream()
                    .map(ClusterFile.GroupEntry::name)
                    .filter(name -> !name.equals("main"))
                    .toList();
            Map<String, String> always = Map.of(
                    "protocol", cluster.protocol(),
                    "services", String.join(",", cluster.group("main").services()),
                    "groups", String.join(",", groups));
            List<Map<String, Object>> rows = new ArrayList<>();
            for (ConfigKey key : ConfigKeys.all()) {
                Settings from = key.scope() == ConfigKey.Scope.CLUSTER ? cluster.settings() : own;
                String value = from.values().getOrDefault(key.name(), always.get(key.name()));
                rows.add(Json.object(
                        "key", key.name(),
                        "value", value == null ? key.otherwise() : value,
                        "from", value == null ? "default" : key.scope().file()));
            }
            output.list(rows);
        }

        /** Those of the node in {@code directory}, else those of the first node below it. */
        private static Settings nodeSettings(Path directory, ClusterFile cluster) {
            if (Files.exists(directory.resolve(NodeFile.NAME))) {
                return NodeFile.read(directory).settings();
            }
            List<Path> homes = cluster.nodes().stream()
                    .map(entry -> directory.resolve("node-" + entry.node()))
                    .filter(home -> Files.isReadable(home.resolve(NodeFile.NAME)))
                    .toList();
            if (homes.isEmpty()) {
                Output.say("No node.toml can be read here, so its keys show their defaults.");
                return Settings.NONE;
            }
            List<Settings> all =
                    homes.stream().map(home -> NodeFile.read(home).settings()).toList();
            if (all.stream().map(Settings::values).distinct().count() > 1) {
                Output.say("The nodes have different settings. These are those of " + homes.get(0) + ".");
            }
            return all.get(0);
        }
    }

    /** Completion for bash and zsh. */
    @Command(
            name = "completion",
            description = "Print a completion script: source <(concordat completion)",
            footer = {"", "Example:", "  source <(concordat completion)"})
    public static final class CompletionCommand extends ResultCommand {
        @Spec
        private @Nullable CommandSpec spec;

        @Override
        public Integer call() {
            if (spec != null) {
                String script = AutoComplete.bash("concordat", spec.root().commandLine());
                output.result(Map.of("script", script), script);
            }
            return 0;
        }
    }
}
