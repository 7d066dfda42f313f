package io.concordat.cli.change;

import io.concordat.change.Right;
import io.concordat.cli.CommandFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The rights that a command gives to a client. */
final class RightOptions {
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

    /** {@code usual}: the group if none is named. */
    List<Right> in(String usual) {
        String named = group == null ? usual : group;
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
