package io.concordat.cli.internal;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.files.ConfigRefused;
import java.util.Optional;

/** An argument NODE: the number or the name of a member. */
public final class MemberArgument {
    public static final String HELP = "The member's number or name. If it fits two members, write node:2 or name:2.";

    private static final String NUMBER = "node:";
    private static final String NAME = "name:";

    private MemberArgument() {}

    /**
     * A name stands for the last member that has had it. A number is not checked. Removed members count too, so that a
     * repeated command never reaches another member. Throws {@link ConfigRefused}.
     */
    public static int number(String argument, EpochHistory history) {
        ambiguity(argument, history).ifPresent(both -> {
            throw ConfigRefused.usage(both + "; nothing was done", spellings(argument));
        });
        String digits = without(NUMBER, argument);
        return MemberNames.named(history, name(argument))
                .map(ClusterMember::node)
                .or(() -> Optional.of(digits).filter(MemberNames::isNumber).map(Integer::valueOf))
                .orElseThrow(() -> ConfigRefused.usage(
                        "no member is called '" + name(argument) + "'",
                        "one of "
                                + history.roster().members().stream()
                                        .map(MemberNames::shown)
                                        .toList()));
    }

    /** For a command that only reads: an argument that fits two members stays a number, with a note. */
    public static int numberToRead(String argument, EpochHistory history) {
        Optional<String> both = ambiguity(argument, history);
        both.ifPresent(text ->
                Output.say("note: " + text + ". The number is used. To choose, write " + spellings(argument) + "."));
        return number(both.isPresent() ? NUMBER + argument : argument, history);
    }

    /** The name, if the argument is one. */
    public static String name(String argument) {
        return without(NAME, argument);
    }

    /** Whether its form alone shows that the argument means a member. */
    public static boolean isEvident(String argument) {
        return MemberNames.isNumber(without(NUMBER, argument)) || argument.startsWith(NAME);
    }

    private static Optional<String> ambiguity(String argument, EpochHistory history) {
        if (!MemberNames.isNumber(argument)) {
            return Optional.empty();
        }
        return MemberNames.numbered(history, Integer.parseInt(argument))
                .flatMap(numbered -> MemberNames.named(history, argument)
                        .filter(named -> named.node() != numbered.node())
                        .map(named -> "'" + argument + "' is both the number of node " + MemberNames.shown(numbered)
                                + " and the name of node " + MemberNames.shown(named)));
    }

    private static String spellings(String argument) {
        return NUMBER + argument + " or " + NAME + argument;
    }

    private static String without(String prefix, String argument) {
        return argument.startsWith(prefix) ? argument.substring(prefix.length()) : argument;
    }
}
