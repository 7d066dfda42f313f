package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.pbft.PbftMessage.Body;
import io.concordat.pbft.SlotWindow.Slot;
import io.concordat.protocol.Effect;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Bounds the heap of executed batches above the stable checkpoint. A view change may propose them again, but a replica
 * needs only their digests to vote. So older ones leave the heap, and are read from the log if a replica requests them.
 */
final class ExecutedBatches {
    private static final int READS_PER_MEMBER = 4;

    private final PbftCore core;
    private final TreeMap<Long, Held> held = new TreeMap<>();
    private final SortedMap<Integer, Integer> reading = new TreeMap<>();
    private long bytes;

    private record Held(Hash digest, long bytes) {}

    ExecutedBatches(PbftCore core) {
        this.core = core;
    }

    /** The batch is the log entry of its slot. */
    void logged(Batch batch, Hash digest) {
        Slot slot = core.slots.find(batch.index());
        if (slot != null) {
            Held next = new Held(digest, batch.heapBytes());
            held.put(batch.index(), next);
            bytes += next.bytes();
        }
    }

    /** The batch was read from the log after a restart, which loads only some bodies. */
    void replayed(Batch batch) {
        Slot slot = core.slots.find(batch.index());
        if (slot == null) {
            return;
        }
        Hash digest = batch.digest(core.context);
        if (slot.has(digest)) {
            logged(batch, digest);
        } else {
            slot.release(digest);
        }
    }

    /** Releases the oldest batches beyond the bound, as far as the log is durable. */
    void trim(long durable) {
        // Half of the cache is for what a snapshot retains, and a quarter for slots that are not decided.
        long most = core.cacheBytes / 4;
        while (!held.isEmpty()
                && (held.firstKey() <= core.slots.low() || (bytes > most && held.firstKey() <= durable))) {
            Slot slot = core.slots.find(held.firstKey());
            Held oldest = held.pollFirstEntry().getValue();
            bytes -= oldest.bytes();
            if (slot != null) {
                slot.release(oldest.digest());
            }
        }
    }

    /** Reads a released batch for {@code member}. A request that is dropped here is repeated. */
    void serve(int member, long index) {
        if (reading.getOrDefault(member, 0) < READS_PER_MEMBER
                && core.accounts.takeAnswer(member, core.limits.batchBytes(), core.now())) {
            reading.merge(member, 1, Integer::sum);
            // The other readers of the log use positive tokens.
            core.out.add(new Effect.ReadLog(-member, index, index, core.config.readBytes()));
        }
    }

    /** Returns whether this part has asked for the entries. */
    boolean logRead(long token, List<LogEntry> entries) {
        if (token >= 0) {
            return false;
        }
        int member = (int) -token;
        reading.merge(member, -1, Integer::sum);
        core.accounts.correctAnswer(
                member,
                core.limits.batchBytes(),
                entries.stream().mapToLong(LogEntry::size).sum());
        for (LogEntry entry : entries) {
            core.out.send(member, new Body(entry.batch(), entry.batch().digest(core.context)));
        }
        return true;
    }
}
