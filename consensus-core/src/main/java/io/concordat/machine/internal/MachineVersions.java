package io.concordat.machine.internal;

import io.concordat.api.StateMachine;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Several versions of a program's machine, where {@link io.concordat.NodeProvider} takes one supplier. */
public record MachineVersions(List<Supplier<StateMachine>> oldestFirst) implements Supplier<StateMachine> {
    public MachineVersions {
        oldestFirst = List.copyOf(oldestFirst);
        if (oldestFirst.isEmpty()) {
            throw new IllegalArgumentException("a group needs at least one version of its state machine");
        }
    }

    public static List<Supplier<StateMachine>> of(Supplier<StateMachine> machines) {
        return machines instanceof MachineVersions several ? several.oldestFirst() : List.of(machines);
    }

    public static Supplier<StateMachine> append(Supplier<StateMachine> older, Supplier<StateMachine> newer) {
        if (of(older).get(0) instanceof MachineOfType != of(newer).get(0) instanceof MachineOfType) {
            throw new IllegalArgumentException(
                    "a type and the state machine of a single group cannot have the same name");
        }
        return new MachineVersions(
                Stream.concat(of(older).stream(), of(newer).stream()).toList());
    }

    @Override
    public StateMachine get() {
        return oldestFirst.get(0).get();
    }
}
