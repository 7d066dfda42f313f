package io.concordat.files;

import io.concordat.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What is one node's own business: {@code node.toml} in its directory.
 *
 * @param settings node keys that differ from their defaults
 */
public record NodeFile(int node, Settings settings) {
    public static final String NAME = "node.toml";
    public static final String KEY_FILE = "node.key";
    public static final String DATA = "data";

    /** Throws {@link ConfigRefused}. */
    public static NodeFile read(Path directory) {
        Path file = directory.resolve(NAME);
        Path first = directory.resolve("node-1");
        if (Files.notExists(file) && Files.isDirectory(first)) {
            throw ConfigRefused.usage(
                    "there is no file " + file + ": " + directory + " is the directory of the whole cluster",
                    "the directory of one node, such as " + first);
        }
        if (Files.notExists(file) && Files.exists(directory.resolve(KEY_FILE))) {
            throw ConfigRefused.usage(
                    "there is no file " + file + ", although the directory has a node's key",
                    "a finished directory: run `concordat found` after `prepare`, or repeat an interrupted `join`");
        }
        TomlFile toml = TomlFile.parse(TomlFile.content(file), file.toString(), false);
        SortedMap<String, String> settings = toml.flattened("", List.of("node"));
        ConfigKeys.check(settings, ConfigKey.Scope.NODE, NAME);
        return new NodeFile(toml.number("node"), Settings.of(settings));
    }

    /** With {@code more}, which take precedence; checked like the file. */
    public NodeFile with(SortedMap<String, String> more) {
        ConfigKeys.check(more, ConfigKey.Scope.NODE, "the settings of one member");
        TreeMap<String, String> all = new TreeMap<>(settings.values());
        all.putAll(more);
        return new NodeFile(node, Settings.of(all));
    }

    public String write() {
        StringBuilder out = new StringBuilder("# This node alone; `concordat config docs` lists all keys.\n");
        out.append("node = ").append(node).append('\n');
        settings.values()
                .forEach((k, v) ->
                        out.append(k).append(" = ").append(TomlFile.quoted(v)).append('\n'));
        return out.toString();
    }

    public boolean sync() {
        return settings.flag("log.sync", true);
    }

    public long heapBytes() {
        return ConfigKeys.bytes(settings, "jvm.heap");
    }

    public long reserveBytes() {
        return ConfigKeys.bytes(settings, "disk.reserve");
    }

    public int ioThreads() {
        String chosen = ConfigKeys.text(settings, "net.io-threads");
        // A message that arrives on one thread and is answered on another costs a wake-up, which only a free core
        // repays.
        return chosen.isEmpty()
                ? Math.max(1, Math.min(8, Runtime.getRuntime().availableProcessors() / 2))
                : Integer.parseInt(chosen);
    }
}
