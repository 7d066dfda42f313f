package io.concordat.engine.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.GroupLimits;
import io.concordat.engine.internal.execution.StateLimit;
import io.concordat.engine.internal.execution.StateUse;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RoomWatchTest {
    @Test
    void anEtcdStoreWarnsOfItsQuotaWhileItsGroupHasRoom() {
        StateUse little = new StateUse(1_000, new StateLimit(GroupLimits.STATE, 1 << 20));
        RoomWatch watch = new RoomWatch("main", little, little);

        watch.refresh(little, little, Map.of("etcd.bytes", 900L, "etcd.quota-bytes", 1_024L));
        assertThat(watch.warning()).contains("group main uses 87%", "1KiB (etcd.quota)");

        watch.refresh(little, little, Map.of("etcd.bytes", 800L, "etcd.quota-bytes", 1_024L));
        assertThat(watch.warning()).isEmpty();
    }
}
