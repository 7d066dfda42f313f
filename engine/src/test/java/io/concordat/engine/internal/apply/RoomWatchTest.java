package io.concordat.engine.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.engine.internal.execution.StateLimit;
import io.concordat.engine.internal.execution.StateUse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RoomWatchTest {
    @Test
    void aBurstIsReportedBeforeTheNextRefresh() {
        StateUse little = new StateUse(1_000, new StateLimit(GroupLimits.STATE, 1 << 20));
        RoomWatch watch = new RoomWatch(
                "main",
                EpochStart.PLAIN,
                little,
                List.of(little),
                Map.of("etcd.bytes", 900L, "etcd.quota-bytes", 1L << 19));
        Bytes key = Bytes.utf8("key");

        watch.executed(101_000, () -> List.of(new StateUse(100_000, little.limit(), key)));

        assertThat(watch.use()).isEqualTo(new GroupUse(101_000, Map.of(key, 100_000L), 100_900));
    }

    @Test
    void anEtcdStoreWarnsOfItsQuotaWhileItsGroupHasRoom() {
        StateUse little = new StateUse(1_000, new StateLimit(GroupLimits.STATE, 1 << 20));
        RoomWatch watch = new RoomWatch("main", EpochStart.PLAIN, little, List.of(little), Map.of());

        watch.refresh(little, List.of(little), Map.of("etcd.bytes", 900L, "etcd.quota-bytes", 1_024L));
        assertThat(watch.warning()).contains("group main uses 87%", "1KiB (etcd.quota)");

        watch.refresh(little, List.of(little), Map.of("etcd.bytes", 800L, "etcd.quota-bytes", 1_024L));
        assertThat(watch.warning()).isEmpty();
    }

    @Test
    void everyNearlyFullKeyIsNamedInHexIfItHasNoName() {
        StateUse little = new StateUse(1_000, new StateLimit(GroupLimits.STATE, 1 << 20));
        StateLimit share = new StateLimit(GroupLimits.PER_CLIENT, 100);
        List<StateUse> keys = List.of(
                new StateUse(99, share, Bytes.fromHex("aa")),
                new StateUse(80, share, Bytes.fromHex("bb")),
                new StateUse(79, share, Bytes.fromHex("cc")));

        assertThat(new RoomWatch("main", EpochStart.PLAIN, little, keys, Map.of()).warning())
                .contains("client key aa uses 99% and client key bb uses 80% of its limit");
    }
}
