package io.concordat.cli.change;

import io.concordat.change.Right;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.remote.ConcordatAdmin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The rights that a command gives to a client. */
final class RightOptions {
    /** A semicolon or a quote in a prefix is far more likely a wrong separator, or a shell's habit. */
    private static final Pattern WRITTEN = Pattern.compile("(?i)(read|write):([^: ]+):([^ ;'\"\\p{Pi}\\p{Pf}]*)");

    @Option(
            names = "--read",
            paramLabel = "PREFIX",
            description = "Let the key read the names that begin with PREFIX, such as counter/shop/. Repeatable.")
    private List<String> reads = new ArrayList<>();

    @Option(
            names = "--write",
            paramLabel = "PREFIX",
            description = "Let the key read and write the names that begin with PREFIX. Repeatable.")
    private List<String> writes = new ArrayList<>();

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The group in which these rights apply, or '*' for every group (default main).")
    private @Nullable String group;

    /** It is called main, unless a program has named it. */
    static String firstGroup(ConcordatAdmin admin) {
        return admin.first().groups().get(0).name();
    }

    List<Right> in(ConcordatAdmin admin) {
        String named = group == null ? firstGroup(admin) : group;
        try {
            return Stream.concat(
                            reads.stream().map(text -> Right.read(named, prefix(text))),
                            writes.stream().map(text -> Right.write(named, prefix(text))))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), "a prefix such as counter/shop/");
        }
    }

    /** Throws for a group without a right, which would look like a restriction and be none. */
    boolean given() {
        boolean given = !reads.isEmpty() || !writes.isEmpty();
        if (!given && group != null) {
            throw CommandFailed.usage("--group alone restricts nothing", "--read PREFIX or --write PREFIX with it");
        }
        return given;
    }

    /** A final star is dropped, because {@code limit set} writes a prefix with one. */
    static String prefix(String text) {
        return text.endsWith("*") ? text.substring(0, text.length() - 1) : text;
    }

    /** The reverse of {@link #shown}. As with the options, the right to write a prefix wins over that to read it. */
    static Optional<List<Right>> parse(String text) {
        if (text.equalsIgnoreCase("all")) {
            return Optional.empty();
        }
        if (text.equalsIgnoreCase("none")) {
            return Optional.of(List.of());
        }
        return Optional.of(Stream.of(text.split(",", -1))
                .map(each -> right(each.strip()))
                .sorted(Comparator.comparing(Right::writes))
                .toList());
    }

    private static Right right(String text) {
        Matcher parts = WRITTEN.matcher(text);
        if (!parts.matches()) {
            throw CommandFailed.usage(
                    "'" + text.substring(0, Math.min(text.length(), 80)) + "' is not a right",
                    "all, none, or read:GROUP:PREFIX and write:GROUP:PREFIX, joined by commas; PREFIX may be empty");
        }
        return new Right(parts.group(2), prefix(parts.group(3)), parts.group(1).equalsIgnoreCase("write"));
    }

    /** On one line. An empty {@code rights} is a key without restriction. */
    static String shown(Optional<List<Right>> rights) {
        return rights.map(some -> some.isEmpty()
                        ? "none"
                        : some.stream()
                                .map(right ->
                                        (right.writes() ? "write:" : "read:") + right.group() + ":" + right.prefix())
                                .collect(Collectors.joining(",")))
                .orElse("all");
    }
}
