package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.Arguments;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prepares a command with the bytes that the caller gave as its arguments and its environment. In the strings here,
 * one character stands for one byte.
 */
final class ExactCommand {
    // Set by bin/concordat.
    private static final String CALLER = "CONCORDAT_CALLER_";
    private static final List<String> SET_BY_SHELLS = List.of("PWD", "OLDPWD", "SHLVL", "IFS", "OPTIND", "PS1", "_");
    /** Turns escapes into bytes. The x protects line feeds at the end. */
    private static final String DECODE =
            """
            for _word do
              shift
              case $_word in *\\\\*) _word=$(printf '%bx' "$_word"); _word=${_word%x} ;; esac
              set -- "$@" "$_word"
            done
            exec /usr/bin/env "$@"
            """;

    private ExactCommand() {}

    static ProcessBuilder of(List<Bytes> command, Map<String, String> added) {
        Map<String, String> own = variables(Arguments.read(Path.of("/proc/self/environ")));
        if (own.isEmpty()) {
            System.getenv().forEach((name, value) -> own.put(raw(Bytes.utf8(name)), raw(Bytes.utf8(value))));
        }
        Map<String, String> wanted = callers(own);
        added.forEach((name, value) -> wanted.put(name, raw(Bytes.utf8(value))));

        // A variable that is not touched keeps its bytes.
        ProcessBuilder builder = new ProcessBuilder();
        own.keySet().stream().filter(name -> !wanted.containsKey(name)).forEach(name -> builder.environment()
                .remove(text(name)));
        Set<String> left = new TreeSet<>();
        wanted.forEach((name, value) -> {
            if (value.equals(own.get(name))) {
                return;
            }
            if (passes(name + "=" + value)) {
                builder.environment().put(text(name), text(value));
            } else {
                left.add(name);
            }
        });
        List<String> words = command.stream().map(ExactCommand::raw).toList();
        return builder.command(
                left.isEmpty() && words.stream().allMatch(ExactCommand::passes)
                        ? words.stream().map(ExactCommand::text).toList()
                        : throughShell(words, wanted, left));
    }

    /** The environment before the launcher changed it. */
    private static Map<String, String> callers(Map<String, String> own) {
        String saved = own.getOrDefault(CALLER + "ENVIRONMENT", "");
        if (!saved.isEmpty()) {
            return variables(Arguments.split(HexFormat.of().parseHex(saved)));
        }
        Map<String, String> found = new TreeMap<>(own);
        String locale = own.get(CALLER + "LC_ALL");
        if (locale != null) {
            found.compute("LC_ALL", (name, value) -> locale.isEmpty() ? null : locale.substring(1));
        }
        found.keySet().removeIf(name -> name.startsWith(CALLER));
        return found;
    }

    /** Other users can read arguments, so only the variables that a shell would change go that way. */
    private static List<String> throughShell(List<String> words, Map<String, String> wanted, Set<String> left) {
        List<String> all = new ArrayList<>();
        SET_BY_SHELLS.forEach(name -> all.addAll(List.of("-u", name)));
        all.add("--");
        wanted.forEach((name, value) -> {
            if (left.contains(name) || SET_BY_SHELLS.contains(name) || !name.matches("[A-Za-z_]\\w*")) {
                all.add(name + "=" + value);
            }
        });
        if (words.get(0).contains("=")) {
            // env would take the command for a variable.
            all.addAll(List.of("nice", "-n", "0"));
        }
        all.addAll(words);
        return Stream.concat(
                        Stream.of("/bin/sh", "-c", DECODE, "concordat"),
                        all.stream().map(ExactCommand::escaped))
                .toList();
    }

    private static String escaped(String raw) {
        return raw.chars()
                .mapToObj(c -> c > 127 || c == '\\' ? "\\0" + Integer.toOctalString(c) : Character.toString(c))
                .collect(Collectors.joining());
    }

    /** Whether the JVM passes these bytes on. Java 17 encodes with {@code file.encoding}, later ones by the locale. */
    private static boolean passes(String raw) {
        boolean utf8 =
                Arguments.NATIVE.equals(StandardCharsets.UTF_8) && "UTF-8".equals(System.getProperty("file.encoding"));
        return utf8 ? Arguments.isText(text(raw)) : raw.chars().allMatch(c -> c < 128);
    }

    private static Map<String, String> variables(List<Bytes> entries) {
        Map<String, String> found = new TreeMap<>();
        for (Bytes entry : entries) {
            String[] parts = raw(entry).split("=", 2);
            if (parts.length == 2) {
                found.putIfAbsent(parts[0], parts[1]);
            }
        }
        return found;
    }

    private static String raw(Bytes bytes) {
        return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
    }

    private static String text(String raw) {
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
