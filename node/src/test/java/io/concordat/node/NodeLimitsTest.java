package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Settings;
import io.concordat.files.ConfigKeys;
import io.concordat.files.HeapBudget;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The limits of a node fit its heap and its clients. */
class NodeLimitsTest {
    private static final long MIB = 1 << 20;

    @Test
    void aHeapThatIsSmallerThanTheLimitsIsReported() {
        assertThat(new NodeHeap(Settings.NONE, 1, 0, 256 * MIB).warning()).contains("256MiB", "-Xmx");
        assertThat(new NodeHeap(Settings.NONE, 1, 400 * MIB, 512 * MIB).warning())
                .contains("changes.kept-bytes");
        assertThat(new NodeHeap(Settings.NONE, 1, 0, 494 * MIB).warning())
                .as("-Xmx512m with the serial collector")
                .isNull();
    }

    @Test
    void initLeavesRoomForChangesAndForHundredsOfClientsOfOneKey() {
        TreeMap<String, String> agreed = new TreeMap<>();
        InitialLimits.addToCluster(agreed, 31, Settings.NONE);

        assertThat(HeapBudget.spare(Settings.of(agreed), 31, 512 * MIB)).isGreaterThanOrEqualTo(15 * MIB);
        assertThat(ConfigKeys.limits(Settings.of(agreed)).connectionsPerClient())
                .isGreaterThan(500);
    }
}
