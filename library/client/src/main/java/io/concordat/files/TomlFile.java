package io.concordat.files;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.text.SavedText;
import java.io.CharConversionException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.tomlj.Toml;
import org.tomlj.TomlArray;
import org.tomlj.TomlParseError;
import org.tomlj.TomlParseResult;
import org.tomlj.TomlTable;

/** One TOML table with errors that name file and key. */
final class TomlFile {
    private static final int LARGEST = 1 << 20;
    /** Settings whose text is a list between commas. */
    private static final Set<String> LISTS =
            Set.of("limiter.keys", "limits.state-by-group", "services", "groups", "form.peers", "etcd.advertise");

    private final String file;
    private final TomlTable table;

    private TomlFile(String file, TomlTable table) {
        this.file = file;
        this.table = table;
    }

    static String content(Path file) {
        try (InputFile in = InputFile.open(file)) {
            byte[] bytes = in.first(LARGEST + 1).toArray();
            if (bytes.length > LARGEST) {
                throw tooLarge(file.toString());
            }
            return SavedText.decode(bytes, file.toString());
        } catch (CharConversionException e) {
            throw ConfigRefused.usage(String.valueOf(e.getMessage()), "");
        } catch (NoSuchFileException e) {
            throw ConfigRefused.usage("there is no file " + file, "a directory written by `concordat init`");
        } catch (IOException e) {
            String named = e instanceof FileSystemException ? "" : file + ": ";
            throw ConfigRefused.usage("cannot read " + named + FileErrors.describe(e), "a readable file");
        }
    }

    /** An error in a {@code secret} text names the position only, because the parser quotes what it finds. */
    static TomlFile parse(String text, String origin, boolean secret) {
        if (text.length() > LARGEST) {
            throw tooLarge(origin);
        }
        TomlParseResult parsed = Toml.parse(SavedText.withoutMark(text));
        if (parsed.hasErrors()) {
            TomlParseError error = parsed.errors().get(0);
            throw ConfigRefused.usage(
                    origin + ": " + (secret ? "a syntax error" : error.getMessage()) + " (" + error.position() + ")",
                    "TOML; texts, durations and sizes stand in quotes"
                            + (text.contains("\\") ? ", and paths with backslashes in single quotes" : ""));
        }
        return new TomlFile(origin, parsed);
    }

    private static ConfigRefused tooLarge(String origin) {
        return ConfigRefused.usage(origin + " is larger than 1 MiB", "a configuration file");
    }

    static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.chars().forEach(c -> {
            if (Character.isISOControl(c)) {
                out.append(String.format(Locale.ROOT, "\\u%04x", c));
            } else {
                out.append(c == '"' || c == '\\' ? "\\" : "").append((char) c);
            }
        });
        return out.append('"').toString();
    }

    /** Refuses other keys than {@code known}: a setting in the wrong table would have no effect. */
    void allowOnly(String where, List<String> known) {
        for (String key : new TreeSet<>(table.dottedKeySet())) {
            if (known.stream().noneMatch(one -> key.equals(one) || key.startsWith(one + "."))) {
                String name = key.replace("\"", "");
                String near = EditDistance.nearest(name, known);
                throw ConfigRefused.usage(
                        file + ": nothing is called '" + name + "' " + where,
                        3 * EditDistance.between(name, near) <= name.length()
                                ? "perhaps " + near
                                : "perhaps " + ConfigKeys.nearest(name) + " under [settings]");
            }
        }
    }

    boolean has(String key) {
        return table.contains(key);
    }

    int port(String key) {
        int port = number(key);
        if (port > 65_535) {
            throw ConfigRefused.usage(file + ": " + key + " = " + port + " is not a port", "1 to 65535");
        }
        return port;
    }

    String text(String key) {
        return required(key, optional(key));
    }

    @Nullable
    String optional(String key) {
        Object value = table.get(List.of(key));
        return value instanceof String text ? text : null;
    }

    int number(String key) {
        Object value = table.get(List.of(key));
        if (value instanceof Long number && number >= 0 && number <= Integer.MAX_VALUE) {
            return number.intValue();
        }
        throw refused(key, "a whole number");
    }

    Bytes hex(String key, int length) {
        return hex(key, text(key), length);
    }

    List<Bytes> hexList(String key, int length) {
        List<Bytes> found = new ArrayList<>();
        for (Object value : list(key)) {
            found.add(hex(key, value.toString(), length));
        }
        return found;
    }

    List<String> textList(String key) {
        return texts(key, list(key));
    }

    private List<Object> list(String key) {
        Object value = table.get(List.of(key));
        return required(key, value instanceof TomlArray array ? array.toList() : null);
    }

    List<TomlFile> tables(String key) {
        List<TomlFile> found = new ArrayList<>();
        for (Object value : list(key)) {
            if (!(value instanceof TomlTable inner)) {
                throw refused(key, "[[" + key + "]] tables");
            }
            found.add(new TomlFile(file, inner));
        }
        return found;
    }

    /** All keys under {@code table}, dotted, as text; the whole file without {@code except} when the name is empty. */
    SortedMap<String, String> flattened(String inner, List<String> except) {
        SortedMap<String, String> found = new TreeMap<>();
        Object section = inner.isEmpty() ? table : table.get(List.of(inner));
        if (section != null && !(section instanceof TomlTable)) {
            throw refused(inner, "one table [" + inner + "]");
        }
        if (section instanceof TomlTable from) {
            for (Map.Entry<String, Object> entry : from.dottedEntrySet()) {
                // A quoted key "a.b" and a dotted key a.b mean the same to us.
                String key = entry.getKey().replace("\"", "");
                if (!except.contains(key)) {
                    String value = setting(key, entry.getValue());
                    String other = found.put(key, value);
                    if (other != null && !other.equals(value)) {
                        throw ConfigRefused.usage(file + ": " + key + " is set twice", "one value");
                    }
                }
            }
        }
        return found;
    }

    /** The settings whose dotted keys begin with {@code prefix}. */
    SortedMap<String, String> under(String prefix) {
        return flattened(
                "",
                table.dottedKeySet().stream()
                        .map(key -> key.replace("\"", ""))
                        .filter(key -> !key.startsWith(prefix))
                        .toList());
    }

    /** All keys, dotted, of a table that holds only texts. */
    SortedMap<String, String> texts() {
        SortedMap<String, String> found = new TreeMap<>();
        for (Map.Entry<String, Object> entry : table.dottedEntrySet()) {
            if (!(entry.getValue() instanceof String text)) {
                throw refused(entry.getKey(), "a text in quotes");
            }
            found.put(entry.getKey().replace("\"", ""), text);
        }
        return found;
    }

    private String setting(String key, Object value) {
        if (!(value instanceof TomlArray array)) {
            return value.toString();
        }
        if (!LISTS.contains(key)) {
            String kind = ConfigKeys.named(key).kind() == ConfigKey.Kind.TEXT ? "a text" : "one value";
            throw ConfigRefused.usage(file + ": " + key + " is " + kind + ", not a list", "no brackets");
        }
        return String.join(",", texts(key, array.toList()));
    }

    private List<String> texts(String key, List<Object> values) {
        if (!values.stream().allMatch(String.class::isInstance)) {
            throw refused(key, "a list of texts in quotes");
        }
        return values.stream().map(Object::toString).toList();
    }

    private Bytes hex(String key, String text, int length) {
        try {
            Bytes bytes = Bytes.fromHex(text);
            if (bytes.length() == length) {
                return bytes;
            }
        } catch (IllegalArgumentException e) {
            throw refused(key, length * 2 + " hexadecimal digits");
        }
        throw refused(key, length * 2 + " hexadecimal digits");
    }

    private <T> T required(String key, @Nullable T value) {
        if (value == null) {
            throw refused(key, "a value");
        }
        return value;
    }

    private ConfigRefused refused(String key, String expected) {
        return ConfigRefused.usage(file + ": " + key + " is missing or wrong", expected);
    }
}
