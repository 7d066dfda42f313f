package io.concordat.cli.change;

import io.concordat.change.EnrolledClient;
import io.concordat.remote.ClientLines;
import io.concordat.remote.internal.forming.LineKind;
import io.concordat.remote.internal.forming.SignedLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the key of a new client comes from, or where it goes if the command generates it. */
final class KeyOptions {
    @Option(
            names = "--line",
            paramLabel = "FILE",
            description = "A file with the public line of `concordat prepare`. An administrator's line needs"
                    + " --role admin.")
    @Nullable
    Path line;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "A new or empty directory for the files (default clients/NAME in the"
                    + " cluster's directory). Required when you add an administrator with a secret.")
    @Nullable
    Path out;

    static EnrolledClient read(Path file, boolean admin) {
        try {
            String text = SignedLine.read(file, admin ? LineKind.ADMINISTRATOR : LineKind.CLIENT)
                    .text();
            return admin ? ClientLines.administrator(text) : ClientLines.client(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
