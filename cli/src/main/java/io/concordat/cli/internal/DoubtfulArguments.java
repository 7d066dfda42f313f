package io.concordat.cli.internal;

import io.concordat.text.internal.InvisibleEnds;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.ParseResult;

/** Notes arguments that are valid, but probably not what was meant. Existing scripts may give them on purpose. */
public final class DoubtfulArguments {
    /** The labels of arguments that take any text as a name. */
    private static final Set<String> NAMES = Set.of("NAME", "PREFIX", "NAME|PREFIX*");

    private DoubtfulArguments() {}

    public static void note(ParseResult parsed) {
        for (ArgSpec argument : new LinkedHashSet<>(parsed.matchedArgs())) {
            String label = argument.paramLabel();
            if (argument.isPositional() ? NAMES.contains(label) : label.equals("PREFIX")) {
                argument.originalStringValues().forEach(DoubtfulArguments::noteInvisibleEnd);
            } else if (label.equals("KEY=VALUE")) {
                noteOverridden(argument.originalStringValues());
            }
        }
        parsed.subcommands().forEach(DoubtfulArguments::note);
    }

    public static void noteInvisibleEnd(String name) {
        if (InvisibleEnds.occurIn(name)) {
            Output.say("note: " + InvisibleEnds.describe(name));
        }
    }

    /** Other commands write a prefix with a star. */
    public static void noteStar(String prefix) {
        if (prefix.endsWith("*")) {
            Output.say("note: here the * is part of the prefix. To list all names with that beginning, leave it out.");
        }
    }

    private static void noteOverridden(List<String> settings) {
        Map<String, String> byKey = new HashMap<>();
        for (String setting : settings) {
            String earlier = byKey.put(setting.split("=", 2)[0], setting);
            if (earlier != null && !earlier.equals(setting)) {
                UnusedOptions.note("--set " + earlier, "before --set " + setting);
            }
        }
    }
}
