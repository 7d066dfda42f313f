package io.concordat.change.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What one member claims about its memory.
 *
 * @param heap against which it checks a change: its {@code jvm.heap}, or {@link #UNCHECKED}
 * @param keptChanges its {@code changes.kept-bytes}
 * @param groups by their numbers
 */
public record MemoryReport(long heap, long keptChanges, SortedMap<Integer, GroupUse> groups) {

    /** The heap of a member that accepts any limits. No decoded size is higher, so that sums cannot overflow. */
    public static final long UNCHECKED = 1L << 55;

    public ByteWriter encode(ByteWriter out) {
        return out.u64(heap).u64(keptChanges).list(groups.entrySet(), (each, to) -> {
            GroupUse use = each.getValue();
            to.u32(each.getKey()).u64(use.state());
            to.list(use.ofKeys().entrySet(), (key, list) -> list.sized(key.getKey())
                    .u64(key.getValue()));
            to.u64(use.ofEtcd());
        });
    }

    public static MemoryReport decode(ByteReader in) throws MalformedException {
        long heap = size(in);
        long keptChanges = size(in);
        SortedMap<Integer, GroupUse> groups = new TreeMap<>();
        for (int left = in.count(24); left > 0; left--) {
            groups.put(in.u32(), new GroupUse(size(in), keys(in), size(in)));
        }
        return new MemoryReport(heap, keptChanges, groups);
    }

    private static Map<Bytes, Long> keys(ByteReader in) throws MalformedException {
        Map<Bytes, Long> keys = new TreeMap<>();
        int count = in.count(12);
        if (count > GroupUse.KEYS) {
            throw new MalformedException(
                    "a report names " + count + " keys of one group, but at most " + GroupUse.KEYS + " are allowed");
        }
        for (int left = count; left > 0; left--) {
            keys.put(in.sized(32), size(in));
        }
        return keys;
    }

    private static long size(ByteReader in) throws MalformedException {
        return Math.max(0, Math.min(UNCHECKED, in.u64()));
    }
}
