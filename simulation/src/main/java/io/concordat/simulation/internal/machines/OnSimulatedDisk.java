package io.concordat.simulation.internal.machines;

import io.concordat.api.KeyedStore;
import io.concordat.api.StateMachine;
import io.concordat.runtime.internal.MachineOnDisk;
import java.util.function.Supplier;

/** Marks a version that each member hosts with its own store. */
public record OnSimulatedDisk(Supplier<? extends StateMachine> machines) implements Supplier<StateMachine> {
    Supplier<StateMachine> in(KeyedStore store, String group) {
        return () -> new MachineOnDisk(group, machines.get(), () -> store);
    }

    @Override
    public StateMachine get() {
        throw new IllegalStateException("pass the result of Simulation.onDisk directly to a Workload or to upgradeTo;"
                + " outside a simulation, use RocksDbStores.onDisk");
    }
}
