package io.concordat.change.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Roster;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The end of one group's epoch, as its voters sign it.
 *
 * @param ended the group, and the epoch that ends
 * @param index the index of the last batch of the epoch; {@code hash} is that of its entry, {@code clusterNanos} its
 *     time
 * @param next who continues
 * @param configuration the digest of the next {@code Configuration}
 * @param ready the incarnation in each {@link Ready}, by node. No earlier one can have voted in the next epoch
 * @param nextEpoch a group other than group 0 skips the epochs that do not concern it
 */
public record Handover(
        GroupContext ended,
        long index,
        Hash hash,
        long clusterNanos,
        Roster next,
        Hash configuration,
        SortedMap<Integer, Long> ready,
        long nextEpoch) {
    private static final Bytes DOMAIN = Bytes.utf8("concordat/handover/1\n");

    /** Stands before the index, which is never negative, and is followed by the next epoch. */
    private static final long SKIPS = Long.MIN_VALUE;

    public Handover {
        ready = Collections.unmodifiableSortedMap(new TreeMap<>(ready));
    }

    /** Where the log of the next epoch begins. Terms count from 0 again. */
    public LogTail boundary() {
        return new LogTail(0, index, hash);
    }

    public Bytes signedBytes() {
        return encode(new ByteWriter(1_024).raw(DOMAIN)).toBytes();
    }

    public ByteWriter encode(ByteWriter out) {
        out.raw(ended.prefix());
        if (nextEpoch != ended.epoch() + 1) {
            out.u64(SKIPS).u64(nextEpoch);
        }
        out.u64(index).raw(hash.bytes()).u64(clusterNanos);
        return next.encode(out).raw(configuration.bytes()).list(ready.entrySet(), (each, to) -> to.u32(each.getKey())
                .u64(each.getValue()));
    }

    public static Handover decode(ByteReader in) throws MalformedException {
        GroupContext ended =
                new GroupContext(in.raw(GroupContext.CLUSTER_ID_LENGTH).compact(), in.u32(), in.u64());
        long nextEpoch = ended.epoch() + 1;
        long index = in.u64();
        if (index == SKIPS) {
            nextEpoch = in.u64();
            index = in.u64();
            if (ended.group() == 0 || nextEpoch <= ended.epoch() + 1) {
                throw new MalformedException(
                        "group " + ended.group() + " cannot skip from epoch " + ended.epoch() + " to " + nextEpoch);
            }
        }
        Handover decoded =
                new Handover(ended, index, hash(in), in.u64(), Roster.decode(in), hash(in), ready(in), nextEpoch);
        // Epoch 0 is empty in a cluster that began as a group of one of an earlier release.
        if (decoded.ended.epoch() < 0
                || decoded.index < (decoded.ended.epoch() == 0 ? 0 : 1)
                || decoded.clusterNanos < 0) {
            throw new MalformedException("a handover of epoch " + decoded.ended.epoch() + " at " + decoded.index);
        }
        return decoded;
    }

    private static Hash hash(ByteReader in) throws MalformedException {
        return new Hash(in.raw(Hash.LENGTH).compact());
    }

    private static SortedMap<Integer, Long> ready(ByteReader in) throws MalformedException {
        SortedMap<Integer, Long> ready = new TreeMap<>();
        for (int left = in.count(12); left > 0; left--) {
            ready.put(in.u32(), in.u64());
        }
        return ready;
    }
}
