package io.concordat.cli.lock;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Confirmation;
import io.concordat.cli.internal.Output;
import io.concordat.files.EditDistance;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;

/**
 * {@code lock status job} has the form {@code lock NAME COMMAND}, so it runs the program {@code job}. Scripts may use
 * that form, so they get a warning. A person is asked first.
 */
final class MistakenVerb {
    /** What other programs, and the other commands of this one, call their actions. */
    private static final Set<String> VERBS = Set.of(
            """
            add break cancel check clear create del delete describe drop exec expire extend force free get held help
            hold holder holders inspect keepalive kill list lock owner peek query refresh remove reset revoke rm set
            show start stat state status steal stop take test try trylock unlock view wait waiters watch who with"""
                    .split("\\s+", -1));

    private MistakenVerb() {}

    /** {@code words}: NAME and COMMAND. Throws unless the command may run. */
    static void check(CommandLine lock, List<String> words) throws IOException {
        Set<String> subcommands = new TreeSet<>(lock.getSubcommands().keySet());
        List<String> typed = lock.getParseResult().originalArgs();
        int separator = typed.indexOf("--");
        boolean separated = separator >= 0 && typed.size() - separator >= words.size();
        String name = words.get(0);
        if (subcommands.isEmpty() || separated || !looksLikeVerb(name.toLowerCase(Locale.ROOT), subcommands)) {
            return;
        }
        String warning = "WARNING: '" + name + "' is not a subcommand of lock, so this takes the lock '" + name
                + "' and runs the program '" + words.get(1) + "'. If you mean that, write -- before the program."
                + " The subcommands are " + String.join(", ", subcommands) + ".";
        if (!Output.interactive()) {
            Output.say(warning);
        } else if (!Confirmation.given(warning)) {
            throw CommandFailed.usage("nothing was run", "a subcommand, or `concordat lock NAME -- COMMAND`");
        }
    }

    private static boolean looksLikeVerb(String name, Set<String> subcommands) {
        String verb = name.replaceFirst("^(force|try|is)-", "");
        return VERBS.contains(verb)
                || subcommands.stream()
                        .anyMatch(known -> EditDistance.between(verb, known) <= (known.length() + 1) / 4
                                || Arrays.equals(
                                        verb.chars().sorted().toArray(),
                                        known.chars().sorted().toArray()));
    }
}
