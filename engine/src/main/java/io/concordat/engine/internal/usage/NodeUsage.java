package io.concordat.engine.internal.usage;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the state machines of a node use their time and space for. It is not part of a group's status, which each gauge
 * builds anew, and which travels to clients. Thread-safe.
 */
public final class NodeUsage {
    public final CallTable calls = new CallTable();

    private final Map<Integer, GroupUsage> groups = new ConcurrentHashMap<>();

    /** The facts of a node that reads its usage. The engine then fills that object. */
    public interface Facts {
        NodeUsage usage();
    }

    /** {@code machine}: the type of the group, or its name if it has none. */
    public GroupUsage ofGroup(int id, String name, String machine) {
        return groups.computeIfAbsent(id, same -> new GroupUsage(calls, name, machine));
    }

    public void removeGroup(int id) {
        groups.remove(id);
    }

    /** How long the group's applying loop has worked, on queries too; 0 if the group does not run here. */
    public long executingNanos(int id) {
        GroupUsage group = groups.get(id);
        return group == null ? 0 : group.executingNanos.sum();
    }
}
