package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Abilities;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a node tells an administrator about itself. It is one node's claim.
 *
 * @param configuration in which its group 0 runs; in epoch 0, what its own files say
 * @param clusterNanos the time of the last batch that group 0 has executed here
 * @param groups by their numbers
 * @param objections against later revisions than the active one
 * @param copyFloor the floor that group 0 has got when its only voter started from a copy; 0 if it never has
 */
public record NodeReport(
        int node,
        Configuration configuration,
        long clusterNanos,
        Abilities abilities,
        SortedMap<Integer, Progress> groups,
        MemoryReport memory,
        List<Objection> objections,
        long copyFloor) {

    /**
     * One group at the node.
     *
     * @param epoch the newest one of the cluster that it has followed or skipped, -1 before its first
     * @param settled whether it has executed an entry that a quorum of this epoch has committed
     * @param waiting why it is not ready for a change; empty if it is
     */
    public record Progress(long epoch, boolean settled, long appliedIndex, String waiting) {}

    /** Whether all groups run in {@code epoch} or a later one, so that no member of an earlier one is needed. */
    public boolean settledIn(long epoch) {
        return configuration.epoch() >= epoch
                && groups.values().stream()
                        .allMatch(group -> group.epoch() > epoch || (group.epoch() == epoch && group.settled()));
    }

    public Bytes encode() {
        ByteWriter out =
                new ByteWriter(4_096).u32(node).sized(configuration.encode()).u64(clusterNanos);
        abilities.encode(out).list(groups.entrySet(), (each, to) -> {
            Progress group = each.getValue();
            to.u32(each.getKey()).u64(group.epoch()).flag(group.settled()).u64(group.appliedIndex());
            to.sized(Bytes.utf8(group.waiting()));
        });
        return memory.encode(out)
                .u32(abilities.revision())
                .list(objections, Objection::encode)
                .u64(copyFloor)
                .toBytes();
    }

    public static NodeReport decode(ByteReader in) throws MalformedException {
        int node = in.u32();
        Configuration configuration = Configuration.decode(in.sized(Configuration.MAX_BYTES));
        long clusterNanos = in.u64();
        Abilities abilities = Abilities.decode(in);
        SortedMap<Integer, Progress> groups = groups(in);
        MemoryReport memory = MemoryReport.decode(in);
        // The revision stands twice, because release 0.15 lowers the first one if it has objections.
        return new NodeReport(
                node,
                configuration,
                clusterNanos,
                abilities.withRevision(in.u32()),
                groups,
                memory,
                in.list(Objection.LEAST_BYTES, Objection::decode),
                in.u64());
    }

    private static SortedMap<Integer, Progress> groups(ByteReader in) throws MalformedException {
        SortedMap<Integer, Progress> groups = new TreeMap<>();
        for (int left = in.count(25); left > 0; left--) {
            groups.put(in.u32(), new Progress(in.u64(), in.flag(), in.u64(), Abilities.text(in)));
        }
        return groups;
    }
}
