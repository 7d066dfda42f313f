package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Each line of a stored list is a command of a release, followed by its flags. */
class ReleasedFlagsTest {
    private static final CommandLine PROGRAM = Main.whole();

    /** The changelog names the two that were withdrawn. */
    @Test
    void everyCommandAndFlagOfTheLastReleaseStillExists() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/released/0.14/flags.txt")))
                .filteredOn(line -> !line.startsWith("config export "))
                .map(line -> line.replace(" --liars", ""))
                .isNotEmpty()
                .allSatisfy(ReleasedFlagsTest::exists);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9", "0.10", "0.11", "0.12", "0.13", "0.14"})
    void everyReleasedSettingStillExists(String release) throws IOException {
        assertThat(ConfigKeys.all())
                .map(ConfigKey::name)
                .containsAll(Files.readAllLines(Path.of("src/test/resources/released", release, "settings.txt")));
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
