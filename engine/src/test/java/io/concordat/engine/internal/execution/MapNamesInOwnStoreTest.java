package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.store.StoreState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Data stays out of the metrics even if a machine reads its own store in ways that the engine does not see. */
@NullMarked
class MapNamesInOwnStoreTest {
    private record Shop(KeyedStore durableStore, StateMap<String> customers, List<StateMap<String>> maps)
            implements StateMachine {
        @Override
        public void open(KeyedState heap) {
            KeyedState stored = durableStore.state();
            maps.add(new StateMap<>(stored, "orders", Codec.UTF8));
            customers.forEach(KeyRange.all(), (name, value) -> maps.add(new StateMap<>(stored, name, Codec.UTF8)));
        }

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @Test
    void aNameThatWasReadThroughAnOlderMapIsLeftOut() {
        FaultyKeyedStore store = new FaultyKeyedStore();
        StoreState stored = (StoreState) store.state();
        stored.checkWritesWith(() -> {});
        Shop shop = new Shop(store, new StateMap<>(stored, "customers", Codec.UTF8), new ArrayList<>());
        shop.customers().put("alice", "");
        MachineOpener opener = new MachineOpener(new MachineSource(() -> shop), new MerkleState(), stored);

        opener.open(shop, true);

        assertThat(opener.mapSizes().names().measure(range -> 0)).containsOnlyKeys("orders");
    }
}
