package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreWarningsTest {
    private static final long YEAR_2100_MICROS = 4_102_444_800_000_000L;

    @TempDir
    Path home;

    @Test
    void aFloorThatIsAheadOfTheClockIsReportedToTheOperatorAndInTheResult() throws Exception {
        Path backup = Path.of("../checks/stored-data/samples/0.3/pbft.backup").toAbsolutePath();
        Ran restored = Ran.json(
                        "restore", backup.toString(), home.resolve("r").toString(), "--floor=" + YEAR_2100_MICROS)
                .exits(0);

        assertThat(restored.err()).contains("WARNING: The floor " + YEAR_2100_MICROS + " is ahead");
        assertThat(restored.object()).containsEntry("floor", YEAR_2100_MICROS).containsKey("warnings");
    }
}
