package io.concordat;

import io.concordat.api.StateMachine;
import io.concordat.machine.internal.MachineOnDisk;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The result of {@link Concordat#onDisk}. It is a supplier for {@link NodeBuilder#host(String, Supplier)}, and a
 * function for {@link NodeBuilder#hostType}. Its machines get their store from the node that hosts them.
 */
public final class DiskMachines implements Supplier<StateMachine>, Function<String, StateMachine> {
    private final Supplier<? extends StateMachine> machines;

    DiskMachines(Supplier<? extends StateMachine> machines) {
        MachineOnDisk.requireNewMachines(machines);
        this.machines = machines;
    }

    @Override
    public StateMachine get() {
        return MachineOnDisk.unbound(machines.get());
    }

    /** As {@link #get}: the node chooses the store. */
    @Override
    public StateMachine apply(String group) {
        return get();
    }
}
