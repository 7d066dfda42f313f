package io.concordat.simulation.internal.machines;

import io.concordat.api.StateMachine;
import io.concordat.machine.internal.MachineOnDisk;
import java.util.function.Supplier;

/** The result of {@code Simulation.onDisk}. A plan recognizes it by its type, without making a machine. */
public record OnSimulatedDisk(Supplier<? extends StateMachine> machines) implements Supplier<StateMachine> {
    @Override
    public StateMachine get() {
        return MachineOnDisk.unbound(machines.get());
    }
}
