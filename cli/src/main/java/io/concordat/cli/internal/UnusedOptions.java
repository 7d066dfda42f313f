package io.concordat.cli.internal;

import io.concordat.files.ClusterFile;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A mixin that reports input without an effect. Such input is not refused, because existing scripts may give it. */
@Command
public final class UnusedOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    /** Reports those of {@code options} that were given. {@code why} completes "has no effect". */
    public void noteIf(boolean unused, String why, String... options) {
        for (String option : options) {
            if (unused
                    && Objects.requireNonNull(command)
                            .commandLine()
                            .getParseResult()
                            .hasMatchedOption(option)) {
                note(option, why);
            }
        }
    }

    /** The protocol to use: {@code --set protocol} has precedence over {@code --protocol}. */
    public String protocol(String option, @Nullable String setting) {
        String chosen = setting == null ? option : ClusterFile.protocolName(setting);
        noteIf(!chosen.equals(option), "together with --set protocol", "--protocol");
        return chosen;
    }

    public static void note(String input, String why) {
        Output.say("note: " + input + " has no effect " + why + ".");
    }
}
