package io.concordat.cli.change;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.NamesInSettings;
import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Configuration keys, their values in force, and changes of them. */
@Command(
        name = "config",
        description = "List the settings and their values, or change a setting in a running cluster.",
        footer = {
            "",
            "Examples:",
            "  concordat config docs",
            "  concordat config print my/node-1 -o json",
            "  concordat config set raft.election-timeout 1s",
            "  concordat config set protocol pbft"
        })
public final class ConfigCommand {
    @Command(name = "docs", description = "List every setting, with its file, default and meaning.")
    int docs(
            @Option(names = "--markdown", description = "Print the page docs/operate/configuration.md.")
                    boolean markdown,
            @Mixin Output output)
            throws IOException {
        if (markdown) {
            String document = ConfigurationPage.markdown();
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

    @Command(
            name = "print",
            description = "Print the values that are in force, and where they come from; a default that `config docs`"
                    + " gives only in words has no value here. With a node's directory, print the values in that"
                    + " node's files.")
    void print(
            @Parameters(paramLabel = "DIR/node-I", arity = "0..1") @Nullable Path home,
            @Mixin ClientOptions target,
            @Mixin Output output) {
        NodeProcesses nodes = new NodeProcesses(home == null ? target.directory() : home);
        Configuration newest = (home == null ? inForce(target, nodes) : nodes.history()).configuration();
        Map<String, String> written = agreed(nodes.cluster());
        Map<String, String> agreed =
                newest == null ? written : agreed(nodes.cluster().at(newest));
        Map<String, String> own = nodeSettings(nodes).values();
        List<Map<String, Object>> rows = new ArrayList<>();
        for (ConfigKey key : ConfigKeys.all()) {
            boolean ofCluster = key.scope() == ConfigKey.Scope.CLUSTER;
            String value = (ofCluster ? agreed : own).get(key.name());
            String from = value == null ? "default" : key.scope().file();
            if (newest != null && ofCluster && !ConfigKeys.same(key.name(), value, written.get(key.name()))) {
                from = value == null ? from : "epoch " + newest.epoch();
            }
            rows.add(Json.object("key", key.name(), "value", value == null ? key.otherwise() : value, "from", from));
        }
        output.list(rows);
    }

    /** The newest that the running nodes or the files prove. */
    private static EpochHistory inForce(ClientOptions target, NodeProcesses nodes) {
        EpochHistory stored = nodes.history();
        if (!Files.isReadable(ClientOptions.identity(target.directory()))) {
            return stored;
        }
        try (ClusterConnection connection = target.ofFirstGroup().connect()) {
            ClientOptions.refresh(connection, target.timeout());
            EpochHistory proved = connection.client().history();
            return proved.epoch() > stored.epoch() && proved.configuration() != null ? proved : stored;
        }
    }

    /** With the keys that are outside [settings] in cluster.toml. */
    private static Map<String, String> agreed(ClusterFile cluster) {
        Map<String, String> values = ConfigKeys.inForce(cluster.settings());
        values.put("protocol", cluster.protocol());
        values.put("services", String.join(",", cluster.group("main").services()));
        values.put(
                "groups",
                cluster.groups().stream()
                        .map(ClusterFile.GroupEntry::name)
                        .filter(name -> !name.equals("main"))
                        .collect(Collectors.joining(",")));
        return values;
    }

    /** The settings of the first node. */
    private static Settings nodeSettings(NodeProcesses nodes) {
        List<Path> homes = nodes.members().stream()
                .map(nodes::home)
                .filter(home -> Files.isReadable(home.resolve(NodeFile.NAME)))
                .toList();
        if (homes.isEmpty()) {
            Output.say("No node.toml can be read here, so the settings of nodes are shown with their defaults.");
            return Settings.NONE;
        }
        List<Settings> all =
                homes.stream().map(home -> NodeFile.read(home).settings()).toList();
        if (all.stream().map(Settings::values).distinct().count() > 1) {
            Output.say("The nodes have different settings. The values shown are those of " + homes.get(0) + ".");
        }
        return all.get(0);
    }

    @Command(
            name = "set",
            description = {
                "Change an agreed setting in the running cluster, and return when the change is in force."
                        + " `protocol` switches between raft and pbft. `services` and `groups` take the whole list,"
                        + " which can only grow; `concordat group remove` removes a group. Give"
                        + " settings that depend on each other in one command. Needs"
                        + " admin.toml.",
                ""
            })
    void set(
            @Parameters(paramLabel = "KEY VALUE", arity = "2..*", hideParamSyntax = true) List<String> words,
            @Mixin ChangeOptions options) {
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            String key = ConfigKeys.named(words.get(i)).name();
            if (i + 1 == words.size() || values.put(key, words.get(i + 1)) != null) {
                throw CommandFailed.usage(key + " has no value, or is given twice", "KEY VALUE, each key once");
            }
        }
        options.apply(admin -> {
            if (ProtocolTraits.of(ClusterFile.protocolName(values.getOrDefault("protocol", "")))
                    .isByzantine()) {
                options.key().beforeRevoking(admin.configuration(), EnrolledClient::isOfSecret);
            }
            Configuration now = values.size() == 1 ? admin.set(words.get(0), words.get(1)) : admin.set(values);

            if (values.containsKey("protocol") && now.roster().byzantine()) {
                Map<String, String> inForce = ConfigKeys.inForce(now.settings());
                PbftDefences.KEYS.forEach(key -> Output.say("note: " + key + " is " + inForce.get(key) + "."));
            }
            return report(admin.first(), now, List.copyOf(values.keySet()), options.output);
        });
    }

    @Command(name = "unset", description = "Reset an agreed setting to its default, in the running cluster.")
    void unset(@Parameters(paramLabel = "KEY") String key, @Mixin ChangeOptions options) {
        ConfigKeys.named(key);
        options.apply(admin -> report(admin.first(), admin.unset(key), List.of(key), options.output));
    }

    private static Configuration report(ClusterFile first, Configuration now, List<String> keys, Output output) {
        List<String> groups = now.groups().stream().map(GroupDefinition::name).toList();
        NamesInSettings.warnings(now.settings(), now.roster().members(), groups).stream()
                .filter(warning -> keys.stream().anyMatch(warning::contains))
                .forEach(warning -> Output.say("note: " + warning));
        Map<String, String> agreed = agreed(first.at(now));
        for (String key : keys) {
            String value = agreed.getOrDefault(key, ConfigKeys.named(key).otherwise());
            output.line(
                    Json.object("key", key, "value", value, "epoch", now.epoch()),
                    key + " = " + value + " in epoch " + now.epoch());
        }
        return now;
    }
}
