package io.concordat.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients must not be able to fill the heap of a node. */
class HeapBudgetTest {
    private static final TreeMap<String, String> NOTHING = new TreeMap<>();

    @Test
    void X2_theDefaultsFitTheDefaultHeap() {
        long heap = Units.bytes(ConfigKeys.named("jvm.heap").otherwise());
        HeapBudget.check(Settings.NONE, 1, heap);
        assertThat(HeapBudget.fitting(NOTHING, 1, heap)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"64MiB, 1", "64MiB, 2", "128MiB, 1", "128MiB, 3", "512MiB, 2", "1000MiB, 7"})
    void X2_reducedLimitsFitAndAreAllowed(String heap, int groups) {
        TreeMap<String, String> reduced = new TreeMap<>(HeapBudget.fitting(NOTHING, groups, Units.bytes(heap)));
        assertThat(reduced).containsKeys("limits.state-bytes", "limits.state-bytes-per-client");
        ConfigKeys.check(reduced, ConfigKey.Scope.CLUSTER, "cluster.toml");
        HeapBudget.check(Settings.of(reduced), groups, Units.bytes(heap));
    }

    @Test
    void X2_whatAnOperatorHasChosenStaysAndTheRestIsReduced() {
        TreeMap<String, String> chosen = new TreeMap<>(Map.of("limits.state-bytes", "60MiB"));
        assertThat(HeapBudget.fitting(chosen, 1, Units.bytes("128MiB")))
                .doesNotContainKey("limits.state-bytes")
                .containsEntry("limits.entry-cache-bytes", "9MiB");
    }

    @Test
    void aRaisedLimitThatDoesNotFitIsRefusedWithTheDefaultsAsAdvice() {
        Settings raised = Settings.of(new TreeMap<>(Map.of("limits.state-bytes", "1GiB")));
        assertThatThrownBy(() -> HeapBudget.check(raised, 1, Units.bytes("512MiB")))
                .isInstanceOfSatisfying(
                        ConfigRefused.class, e -> assertThat(e.expected()).endsWith("the defaults of these limits"));
    }

    @Test
    void X2_limitsThatDoNotFitAreRefusedWithValuesThatDo() {
        assertThatThrownBy(() -> HeapBudget.check(Settings.NONE, 1, Units.bytes("128MiB")))
                .hasMessageContaining("jvm.heap = 128MiB")
                .hasMessageContaining("limits.state-bytes = 256MiB")
                .isInstanceOfSatisfying(ConfigRefused.class, e -> assertThat(e.expected())
                        .contains("jvm.heap = 512MiB", "limits.state-bytes = 52MiB"));
    }
}
