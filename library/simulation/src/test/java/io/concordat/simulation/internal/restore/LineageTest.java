package io.concordat.simulation.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.internal.invariants.Checks;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class LineageTest {
    private static final int SEEDS = Integer.getInteger("concordat.lineages", 4);

    private static Lineage lineage(String protocol, long seed, Checks checks) {
        Signatures hashes = Signatures.HASHES;
        return new Lineage(
                new Surroundings(new SeededRandom(seed), hashes::signer, hashes.verifier(), checks), protocol);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void successorsHaveTheAcknowledgedDataAndNoFenceRepeats(String protocol) {
        Set<String> steps = new TreeSet<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Checks checks = new Checks(() -> 0);
            steps.addAll(lineage(protocol, seed, checks).run().keySet());
            assertThat(checks.violations()).as("seed %d", seed).isEmpty();
        }
        assertThat(steps)
                .containsExactlyInAnyOrder(
                        "backups",
                        "restores",
                        "recoveries",
                        "recoveries-until",
                        "locks-added-after-restore",
                        "shortened-sessions");
    }

    @Test
    void aSeedRepeatsItself() {
        Lineage first = lineage("raft", 1, new Checks(() -> 0));
        Lineage second = lineage("raft", 1, new Checks(() -> 0));
        assertThat(second.run()).isEqualTo(first.run());
        assertThat(second.traceHash()).isEqualTo(first.traceHash());
    }
}
