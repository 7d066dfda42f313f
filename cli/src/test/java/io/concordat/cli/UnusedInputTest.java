package io.concordat.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An option either has an effect, or the command says that it has none. */
class UnusedInputTest {
    @TempDir
    Path empty;

    /** Most of these commands then fail for lack of a cluster or a file, which keeps the test short. */
    @ParameterizedTest
    @CsvSource({
        "bench --cluster DIR --wait-for-room 1s, --wait-for-room",
        "bench --cluster DIR --service limiter --rate 5, --rate",
        "limit take x --cluster DIR --per 1m, --per",
        "jepsen check DIR --knossos-classpath DIR, --knossos-classpath",
        "sim --seed 1 --faults nonsense --byzantine-nodes 1, --byzantine-nodes",
        "sim --seed 1 --faults nonsense --set log.store=segments, --set log.store",
        "init DIR --nodes 0 --protocol pbft --set protocol=raft, --protocol",
        "init DIR --nodes 0 --group a --set groups=b, --set groups"
    })
    void anOptionWithoutAnEffectIsNamed(String line, String option) {
        assertThat(run(line).err())
                .contains("note: " + option + " has no effect")
                .containsOnlyOnce("note:");
    }

    @Test
    void theSettingChoosesTheProtocolOfASimulation() {
        Ran ran = run("sim --seed 1 --sim-time 100ms --faults none --set protocol=pbft -o json")
                .exits(0);
        assertThat(ran.object()).containsEntry("protocol", "pbft");
        assertThat(ran.err()).doesNotContain("no effect");
    }

    private Ran run(String line) {
        return Ran.concordat(Stream.of(line.split(" "))
                .map(word -> word.replace("DIR", empty.toString()))
                .toArray(String[]::new));
    }
}
