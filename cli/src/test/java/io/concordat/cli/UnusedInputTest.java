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
        "init DIR --nodes 0 --set tls=true --set tls=false, --set tls=true",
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

    @ParameterizedTest
    @CsvSource({
        "lock status job, true",
        "lock Unlock job, true",
        "lock aquire job, true",
        "lock ifno job, true",
        "lock exec job -- program, true",
        "lock status -- job, false",
        "lock run status job, false",
        "lock backup job, false"
    })
    void aLockWhoseNameLooksLikeAVerbIsPointedOut(String line, boolean warned) {
        Ran ran = run(line.replaceFirst("lock", "lock --cluster DIR"));
        assertThat(ran.err().contains("is not a subcommand of lock")).isEqualTo(warned);
        assertThat(ran.err()).contains("contains no cluster.toml");
    }

    @ParameterizedTest
    @CsvSource({"lock NAME true", "lock acquire NAME", "counter add NAME", "limit rm NAME", "client grant a --read NAME"
    })
    void anInvisibleEndOfANameIsShown(String line) {
        assertThat(run(line.replace("NAME", "job\r") + " --cluster DIR").err()).containsOnlyOnce("'job<U+000D>'");
        assertThat(run(line.replace("NAME", "\ufeffjob") + " --cluster DIR").err())
                .contains("'<U+FEFF>job'");
        assertThat(run(line + " --cluster DIR").err()).doesNotContain("note:");
    }

    @Test
    void aStarIsNoWildcardInAListing() {
        assertThat(run("counter ls shop/* --cluster DIR").err()).contains("the * is part of the prefix");
    }

    @Test
    void aNewClusterRefusesAConsentThatAcceptsNothing() {
        assertThat(run("init DIR --set replay.accept=true").exits(2).err()).contains("GROUP@INDEX");
        run("init DIR --set replay.accept=main@7").exits(0);
    }

    private Ran run(String line) {
        return Ran.concordat(Stream.of(line.split(" "))
                .map(word -> word.replace("DIR", empty.toString()))
                .toArray(String[]::new));
    }
}
