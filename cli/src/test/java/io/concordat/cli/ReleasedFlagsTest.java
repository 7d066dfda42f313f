package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Each line of the list is a command of the last release, followed by its flags. */
class ReleasedFlagsTest {
    private static final CommandLine PROGRAM = Main.whole();

    @Test
    void everyCommandAndFlagOfTheLastReleaseStillExists() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/flags-0.15.txt")))
                .isNotEmpty()
                .allSatisfy(ReleasedFlagsTest::exists);
    }

    private static void exists(String line) {
        CommandLine command = PROGRAM;
        for (String word : line.split(" ", -1)) {
            if (word.startsWith("-")) {
                assertThat(command.getCommandSpec().optionsMap().keySet()).contains(word);
            } else {
                assertThat(command.getSubcommands().keySet()).contains(word);
                command = command.getSubcommands().get(word);
            }
        }
    }
}
