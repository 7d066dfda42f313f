package io.concordat.acceptance.bugs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BugFormatTest {
    private static final String BUG =
            """
            bug R01: A quorum is too small.
            test: QuorumTest.aHalfIsNoQuorum
            --- Quorum.java
            <<<
            votes > half
            ===
            votes >= half
            >>>
            """;

    @Test
    void aFileHoldsSeveralBugsAndComments() {
        assertThat(BugFile.parse(
                        "raft",
                        "# Votes\n\n" + BUG + "\n" + BUG.replace("R01", "R02").strip()))
                .extracting(Bug::id)
                .containsExactly("R01", "R02");
    }

    @ParameterizedTest
    @CsvSource({
        "test:, tests:, cannot be read at: tests:",
        "test:, from:, needs a line 'test:' or 'sim:'",
        "test:, sim:, needs a line 'breaks:'",
        "---, #, needs a line '--- FILE'",
        ">>>, >>, cannot be read at: <<<",
        "small., small, A sentence"
    })
    void aMistakeInTheFileIsNamed(String right, String wrong, String message) {
        assertThatThrownBy(() -> BugFile.parse("raft", BUG.replace(right, wrong)))
                .hasMessageContaining(message);
    }

    @Test
    void aPatchIgnoresSpacingButMustMatchExactlyOnce() {
        Patch patch = BugFile.parse("raft", BUG).get(0).patches().get(0);
        assertThat(patch.applyTo("return votes\n  >half;")).isEqualTo("return votes >= half;");
        assertThatThrownBy(() -> patch.applyTo("votes < half")).hasMessageContaining("0 times");
        assertThatThrownBy(() -> patch.applyTo("votes > half && votes > half")).hasMessageContaining("2 times");
    }

    @Test
    void bugsAreSelectedByIdOrModule() {
        List<Bug> all = List.of(
                BugFile.parse("raft", BUG).get(0),
                BugFile.parse("pbft", BUG.replace("R01", "P01")).get(0));
        assertThat(PlantedBugs.select(all, List.of())).isEqualTo(all);
        assertThat(PlantedBugs.select(all, List.of("R01"))).containsExactly(all.get(0));
        assertThat(PlantedBugs.select(all, List.of("pbft"))).containsExactly(all.get(1));
        assertThatThrownBy(() -> PlantedBugs.select(all, List.of("R1"))).hasMessageContaining("neither a bug");
    }
}
