package io.concordat.machine.internal;

import io.concordat.api.StateMachine;
import io.concordat.change.internal.parts.GroupRegistry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One version of a type of state machine, where {@link io.concordat.NodeProvider} takes a supplier.
 *
 * @param machines makes a machine for the group with the given name
 */
public record MachineOfType(String type, Function<String, StateMachine> machines) implements Supplier<StateMachine> {
    public MachineOfType {
        if (!GroupRegistry.isName(type)) {
            throw new IllegalArgumentException(
                    "'" + type + "' cannot be the name of a type; " + GroupRegistry.NAME_RULE);
        }
        Objects.requireNonNull(machines, "machines");
    }

    /** Whether {@code hosted}, which may have several versions, is a type and not the machine of one group. */
    public static boolean isType(Supplier<StateMachine> hosted) {
        return MachineVersions.of(hosted).get(0) instanceof MachineOfType;
    }

    /** The names in {@code hosted} that stand for one group each. */
    public static List<String> groupsAmong(SortedMap<String, Supplier<StateMachine>> hosted) {
        return hosted.entrySet().stream()
                .filter(each -> !isType(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public Supplier<StateMachine> of(String group) {
        return () -> machines.apply(group);
    }

    /** A machine that is asked only for its version. */
    @Override
    public StateMachine get() {
        return machines.apply(type);
    }
}
