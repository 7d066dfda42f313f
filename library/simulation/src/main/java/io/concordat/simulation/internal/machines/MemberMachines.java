package io.concordat.simulation.internal.machines;

import io.concordat.api.StateMachine;
import io.concordat.machine.internal.MachineOnDisk;
import java.util.List;
import java.util.function.Supplier;

/** The versions of one group's machine at one member. They share a store, which outlasts the member's restarts. */
public final class MemberMachines {
    private final List<Supplier<StateMachine>> oldestFirst;

    public MemberMachines(String group, List<Supplier<StateMachine>> oldestFirst) {
        SimulatedKeyedStore store = new SimulatedKeyedStore();
        this.oldestFirst = oldestFirst.stream()
                .map(each -> MachineOnDisk.bind(each, group, () -> store))
                .toList();
    }

    public Supplier<StateMachine> after(int upgrades) {
        return oldestFirst.get(upgrades);
    }

    public Supplier<StateMachine> newest() {
        return after(oldestFirst.size() - 1);
    }

    /** A real cluster tells versions apart by their names. The simulator numbers them, and would miss a repeat. */
    public void requireDistinctVersions() {
        List<String> names =
                oldestFirst.stream().map(each -> each.get().version()).toList();
        if (names.stream().distinct().count() < names.size()) {
            throw new IllegalArgumentException("the machines have the versions " + names
                    + ": override version(), so that each upgrade has a new one");
        }
    }
}
