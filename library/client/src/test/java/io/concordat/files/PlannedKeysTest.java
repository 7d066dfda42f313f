package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.memory.internal.MemorySetting;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients must not be able to fill the heap of a node. */
class PlannedKeysTest {
    private static void check(Settings agreed, int groups, long heap) {
        ConfigRefused.planned(() -> MemoryPlan.of(new HeapDemand(agreed, groups), heap));
    }

    @Test
    void thePlanKnowsTheDefaultsOfTheKeys() {
        for (MemorySetting each : MemorySetting.values()) {
            assertThat(each.byDefault).as(each.key).isEqualTo(ConfigKeys.bytes(Settings.NONE, each.key));
        }
    }

    @Test
    void X2_theDefaultsFitTheDefaultHeap() {
        long heap = Units.bytes(ConfigKeys.named("jvm.heap").otherwise());
        check(Settings.NONE, 1, heap);
        assertThat(MemoryPlan.reducedDefaults(1, heap)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"64MiB, 1", "64MiB, 2", "128MiB, 1", "128MiB, 3", "512MiB, 2", "1000MiB, 7"})
    void X2_reducedLimitsFitAndAreAllowed(String heap, int groups) {
        TreeMap<String, String> reduced = new TreeMap<>(MemoryPlan.reducedDefaults(groups, Units.bytes(heap)));
        assertThat(reduced).containsKeys("limits.state-bytes", "limits.state-bytes-per-client");
        ConfigKeys.check(reduced, ConfigKey.Scope.CLUSTER, "cluster.toml");
        check(Settings.of(reduced), groups, Units.bytes(heap));
    }

    @Test
    void X2_whatAnOperatorHasChosenStaysAndTheRestIsReduced() {
        TreeMap<String, String> chosen = new TreeMap<>(Map.of("limits.state-bytes", "60MiB"));
        assertThat(MemoryPlan.ofNewCluster(Settings.of(chosen), 1, Settings.of(Map.of("jvm.heap", "128MiB")))
                        .settings()
                        .values())
                .containsAllEntriesOf(chosen)
                .containsEntry("limits.entry-cache-bytes", "9MiB");
    }

    @Test
    void aRaisedLimitThatDoesNotFitIsRefusedWithTheDefaultsAsAdvice() {
        Settings raised = Settings.of(new TreeMap<>(Map.of("limits.state-bytes", "1GiB")));
        assertThatThrownBy(() -> check(raised, 1, Units.bytes("512MiB")))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> assertThat(e.expected()).endsWith("the defaults of these limits"));
    }

    @Test
    void X2_limitsThatDoNotFitAreRefusedWithValuesThatDo() {
        assertThatThrownBy(() -> check(Settings.NONE, 1, Units.bytes("128MiB")))
                .hasMessageContaining("jvm.heap = 128MiB")
                .hasMessageContaining("limits.state-bytes = 256MiB")
                .isInstanceOfSatisfying(ConfigRefused.class, e -> assertThat(e.expected())
                        .contains("jvm.heap = 512MiB", "limits.state-bytes = 52MiB"));
    }
}
