package io.concordat.engine.internal.execution.usage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * What the state machines of a node use their time and space for. It is not part of a group's status, which each gauge
 * builds anew, and which travels to clients. Thread-safe.
 */
public final class NodeUsage {
    static final int MOST_SIZES = 500;

    public final CallTable calls = new CallTable();

    private final Map<Integer, GroupUsage> groups = new ConcurrentHashMap<>();
    private volatile List<MapSize> maps = List.of();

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

    /** As of the last {@link #measureMaps}: the largest in the heap, then the largest on disk. */
    public List<MapSize> maps() {
        return maps;
    }

    /** May wait for the disk. */
    public void measureMaps() {
        maps = Stream.concat(largestMaps(false), largestMaps(true)).toList();
    }

    private Stream<MapSize> largestMaps(boolean onDisk) {
        Map<String, Map<String, Long>> byMachine = new TreeMap<>();
        for (GroupUsage group : groups.values()) {
            Map<String, Long> sums = byMachine.computeIfAbsent(group.machine, same -> new TreeMap<>());
            (onDisk ? group.diskBytes() : group.heapEntries()).forEach((map, size) -> sums.merge(map, size, Long::sum));
        }
        List<MapSize> all = new ArrayList<>();
        byMachine.forEach(
                (machine, sums) -> sums.forEach((map, size) -> all.add(new MapSize(machine, map, onDisk, size))));
        return all.stream()
                .sorted(Comparator.comparingLong(MapSize::size).reversed())
                .limit(MOST_SIZES);
    }
}
