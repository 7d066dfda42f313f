package io.concordat.cli.internal;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.MemberNames;
import io.concordat.files.ConfigRefused;

/** An argument NODE: the number or the name of a member. */
public final class MemberArgument {
    public static final String HELP = "The member's number or name.";

    private MemberArgument() {}

    /** A name stands for the last member that has had it. A number is not checked. Throws {@link ConfigRefused}. */
    public static int number(String argument, EpochHistory history) {
        return MemberNames.isNumber(argument)
                ? Integer.parseInt(argument)
                : MemberNames.named(history, argument)
                        .map(ClusterMember::node)
                        .orElseThrow(() -> ConfigRefused.usage(
                                "no member is called '" + argument + "'",
                                "one of "
                                        + history.roster().members().stream()
                                                .map(MemberNames::shown)
                                                .toList()));
    }
}
