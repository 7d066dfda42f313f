package io.concordat.engine.internal.execution.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sizes add up, and their number is bounded. */
class MapSizesTest {
    private final MerkleState state = new MerkleState();
    private final MapNames names = new MapNames();

    @Test
    void entriesOutsideNamedMapsAreCountedOnce() {
        names.add(Bytes.utf8("s"), "service", "shop");
        names.add(Bytes.utf8("sc"), "", "carts");
        List.of("sc1", "sc2", "sx", "y").forEach(key -> state.put(Bytes.utf8(key), Bytes.EMPTY));
        assertThat(names.measure(state::count)).isEqualTo(Map.of("service shop", 3L, "carts", 2L, "(other)", 1L));
    }

    @Test
    void afterOpenHasReadAnEntryOnlyConstantsAreNames() {
        names.read();
        names.add(Bytes.utf8("a"), "", Bytes.utf8("alice").toUtf8());
        names.add(Bytes.utf8("b"), "timers", "reminders");
        names.opened();
        names.add(Bytes.utf8("c"), "", "made by a request");
        assertThat(names.measure(state::count)).containsOnlyKeys("timers reminders");
    }

    @Test
    void aMachineHasALimitedNumberOfNames() {
        for (int i = 0; i < MapNames.MOST_MAPS + 5; i++) {
            names.add(Bytes.utf8(i + "/"), "", "map-" + i);
            state.put(Bytes.utf8(i + "/key"), Bytes.EMPTY);
        }
        assertThat(names.measure(state::count)).hasSize(MapNames.MOST_MAPS + 1).containsEntry("(other)", 5L);
    }

    @Test
    void aNodeListsItsLargestMapsAndAddsUpThePresentGroupsOfAType() {
        NodeUsage usage = new NodeUsage();
        for (int id = 0; id < 1_000; id++) {
            usage.ofGroup(id, "g" + id, id < 990 ? "g" + id : "tenant")
                    .counted(new MapSizes(names, Map.of("carts", 2L), null));
        }
        usage.removeGroup(999);
        usage.measureMaps();
        assertThat(usage.maps()).hasSize(NodeUsage.MOST_SIZES).startsWith(new MapSize("tenant", "carts", false, 18));
    }
}
