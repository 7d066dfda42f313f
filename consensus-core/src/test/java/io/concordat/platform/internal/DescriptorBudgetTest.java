package io.concordat.platform.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.platform.internal.DescriptorBudget.Port;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DescriptorBudgetTest {
    private long free = 4_000;
    private long now;
    private final DescriptorBudget budget = new DescriptorBudget(() -> free, () -> now);

    /** A second passes with each connection, so the descriptors are counted many times. */
    private int flood(Port port) {
        int taken = 0;
        while (budget.take(port)) {
            taken++;
            free--;
            now += 1_000_000_000L;
        }
        return taken;
    }

    @ParameterizedTest
    @EnumSource(Port.class)
    void aFloodLeavesRoomForTheOtherPortsAndAllTogetherLeaveAQuarter(Port first) {
        flood(first);
        for (Port other : Port.values()) {
            if (other != first) {
                assertThat(flood(other)).as("%s", other).isGreaterThan(100);
            }
        }
        assertThat(free).isEqualTo(1_000);
    }

    @Test
    void aClosedConnectionMakesRoomForOneMore() {
        flood(Port.ETCD);
        budget.giveBack(Port.ETCD);
        free++;
        assertThat(flood(Port.ETCD)).isOne();
    }

    @Test
    void filesThatAreOpenedLaterReduceTheRoomForConnections() {
        assertThat(budget.capacity(Port.ETCD)).isEqualTo(2_000);
        free -= 3_000;
        assertThat(flood(Port.ETCD)).isEqualTo(500);
    }

    @Test
    void aFullClientPortStillHasRoomForAHandshake() {
        flood(Port.ETCD);
        assertThat(budget.forAdmittedClients() + budget.forAnonymous(Port.CLIENT, 768))
                .isLessThan(budget.capacity(Port.CLIENT));
    }

    @Test
    void withoutALimitOnlyTheSettingsCount() {
        free = Long.MAX_VALUE;
        assertThat(budget.forAnonymous(Port.PEER, 768)).isEqualTo(768);
        assertThat(budget.forAdmittedClients()).isGreaterThan(1_000_000);
    }

    @Test
    void eachStoreKeepsDescriptorsFreeForItsGrowth() {
        free = 2_000;
        assertThat(budget.validateStores(200)).isNull();
        assertThat(budget.validateStores(250)).contains("2000 file descriptors, and 2256 must stay free");
    }
}
