package io.concordat.engine.internal.log;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.engine.internal.log.LogContents.ChainWalk;
import io.concordat.engine.internal.log.RecordFormat.StoredHardState;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.engine.internal.log.Watermark.PeerIncarnation;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.ProtocolStart.TermRun;
import io.concordat.protocol.SnapshotMark;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One group's log on disk. Reading is thread-safe; writing goes through {@link LogWriter}.
 */
public final class RecordLog {
    /** Beyond this many indexes one range tombstone costs less than point deletes. */
    private static final long POINT_DELETES = 64;

    private volatile LogSetup setup;
    private final int group;
    private final WatermarkSlots slots;
    private final OwnIncarnations starts;
    private final long bytesAtOpening;
    private long highest;
    private volatile long durable;
    private long lastIoSeq;
    private volatile boolean erased;
    private long promisedTerm;

    RecordLog(LogSetup setup, WatermarkSlots slots, long highest, long promisedTerm, long bytesAtOpening) {
        this.bytesAtOpening = bytesAtOpening;
        this.setup = setup;
        this.group = setup.context().group();
        this.slots = slots;
        this.starts = slots.starts();
        this.highest = highest;
        this.durable = highest;
        this.promisedTerm = promisedTerm;
    }

    /**
     * Opens a log: verifies all of it, compares it with its watermark, and syncs the next boot counter to both. Blocks.
     * A disk that was never formatted, or lost everything, opens with {@code Recovery.StateLoss}.
     *
     * @throws StorageException WRONG_CLUSTER, WRONG_IDENTITY, WRONG_CONFIGURATION, WRONG_VERSION for the disk of
     *     another replica; STORAGE_FAILED naming the damaged record
     */
    public static OpenedLog open(LogSetup setup) throws StorageException {
        return open(setup, () -> 0);
    }

    /** As above. If the group's only member starts from a copy, the log gets a {@code CopyNotice} with this clock. */
    public static OpenedLog open(LogSetup setup, LongSupplier wallMillis) throws StorageException {
        return new LogOpener(setup).open(wallMillis);
    }

    /**
     * The log of a group that began after epoch 0 and has not entered an epoch on this disk. Writes nothing. A write of
     * the hard state records that the group is new here, and so has lost nothing.
     */
    public static OpenedLog unbegun(LogSetup setup, OwnIncarnations starts, Past past) throws StorageException {
        return new LogOpener(setup).unbegun(starts, past);
    }

    /** What a node knows, apart from the records of a group, about its promises in that group. */
    public enum Past {
        /** It cannot have taken part, even if the records are missing. */
        NONE,
        /** Only the records can show that it has not. */
        AS_RECORDED,
        /** It has lost state, so records that show nothing may be from an older copy. */
        LOST
    }

    /**
     * Prepares a new disk: genesis, hard state, first watermark, all synced. Blocks. Only for a disk that was never
     * used: formatting a lost disk would hide the loss.
     *
     * @throws StorageException STORAGE_FAILED when the group has ever been opened on this disk
     */
    public static void format(Disk disk, GroupContext context, Membership genesis, int self) throws StorageException {
        new LogOpener(new LogSetup(disk, context, genesis, self, Limits.DEFAULTS)).format();
    }

    /**
     * Makes the next start treat a disk that was copied while the replica ran as the original. Only for an operator who
     * is sure that the replica promised nothing after the copy was made. Blocks; durable when it returns.
     *
     * @return false when the disk is not such a copy, or has lost more than that: nothing was changed
     */
    public static boolean acceptMoved(Disk disk, GroupContext context, int self) throws StorageException {
        return WatermarkSlots.open(disk, Owner.of(context, self)).acceptMoved();
    }

    /**
     * Entries {@code from..to} inclusive, at most {@code maxBytes} of batches but at least one entry if there is one;
     * fewer when the log ends or begins elsewhere. Every record is verified again, so that later damage is detected.
     */
    public List<LogEntry> read(long from, long to, int maxBytes) throws StorageException {
        List<LogEntry> entries = new ArrayList<>();
        if (from > to || from < 1) {
            return entries;
        }
        // The entry before comes along, so that the first link is checked too.
        long start = Math.max(1, from - 1);
        ChainWalk walk = new ChainWalk(setup, null);
        int[] bytes = {0};
        Bytes first = RecordFormat.key(group, RecordKind.BATCH, start);
        Bytes end = RecordFormat.key(group, RecordKind.BATCH, Math.min(to, Long.MAX_VALUE - 1) + 1);
        LogContents.scan(setup.disk().store(), first, end, (key, value) -> {
            if (!entries.isEmpty() && bytes[0] + value.length() - RecordFormat.HEADER_LENGTH > maxBytes) {
                return false;
            }
            LogEntry entry;
            try {
                entry = walk.next(key, value);
            } catch (StorageException e) {
                if (setup.disk().store().get(key) != null) {
                    throw e;
                }
                // Compaction has removed the entry and its body since the scan began. If it is only the entry before
                // the requested ones, those may still exist.
                return key.equals(first);
            }
            if (entries.isEmpty() ? entry.index() > from : bytes[0] + entry.size() > maxBytes) {
                return false;
            }
            if (entry.index() >= from) {
                entries.add(entry);
                bytes[0] += entry.size();
            }
            return true;
        });
        return entries;
    }

    /**
     * Records {@code from..to} inclusive of a kind other than {@link RecordKind#BATCH}, at most {@code maxBytes} of
     * payload but at least one record if there is one. Gaps are passed over.
     */
    public List<RecordOp.Put> records(RecordKind kind, long from, long to, int maxBytes) throws StorageException {
        List<RecordOp.Put> found = new ArrayList<>();
        int[] bytes = {0};
        Bytes end = to == Long.MAX_VALUE ? RecordFormat.endOf(group, kind) : RecordFormat.key(group, kind, to + 1);
        LogContents.scan(setup.disk().store(), RecordFormat.key(group, kind, from), end, (key, value) -> {
            StoredRecord record = ChainWalk.decode(key, value, group, kind);
            bytes[0] += record.payload().length();
            if (!found.isEmpty() && bytes[0] > maxBytes) {
                return false;
            }
            found.add(record.toPut());
            return true;
        });
        return found;
    }

    /** Writes and syncs {@code ops} at once. Only while no {@link LogWriter} has this log. */
    public void write(List<RecordOp> ops) throws StorageException {
        List<KeyValueStore.Change> changes = new ArrayList<>();
        encode(ops, changes);
        Awaited written = new Awaited();
        setup.disk().store().write(changes, written);
        written.await("writing to the log");
    }

    /** On the replica's loop. Whatever the protocol does, sequence numbers must rise and its term must not fall. */
    void admit(LogWrite write) {
        Invariant.check(write.ioSeq() > lastIoSeq, "write %d after write %d", write.ioSeq(), lastIoSeq);
        lastIoSeq = write.ioSeq();
        if (write.hardState() != null) {
            long term = write.hardState().term();
            Invariant.check(term >= promisedTerm, "the term of the hard state falls to %d from %d", term, promisedTerm);
            promisedTerm = term;
        }
    }

    /** As {@link #admit}, for the write that begins an epoch. Entries are read under the new history from now on. */
    LogWrite admitEpoch(EpochHistory history, List<RecordOp> ops, HardState hardState, LogTail tail) {
        setup = setup.in(history);
        promisedTerm = hardState.term();
        return new LogWrite(++lastIoSeq, ops, hardState, tail);
    }

    /** The last write of a group that was removed. On the replica's loop. */
    LogWrite admitErasure(List<RecordOp> deletions) {
        erased = true;
        return new LogWrite(++lastIoSeq, deletions, null, null);
    }

    boolean erased() {
        return erased;
    }

    /** The number of the next write; it continues over epochs. On the replica's loop. */
    public long nextIoSeq() {
        return lastIoSeq + 1;
    }

    /** On the writer's loop: {@code write} and all before it are synced. */
    void synced(LogWrite write) {
        slots.advance(write.hardState(), write.tail());
        durable = write.tail() == null ? durable : write.tail().index();
    }

    /** The last entry that is synced; an entry may be executed before that. */
    public long durable() {
        return durable;
    }

    /** On the writer's loop: the changes {@code write} makes to the store, in its order. */
    void encode(LogWrite write, List<KeyValueStore.Change> out) {
        encode(write.ops(), out);
        if (write.hardState() != null) {
            Owner owner = setup.owner();
            out.add(put(
                    new StoredHardState(owner, write.hardState(), slots.starts().boot()).toRecord()));
        }
    }

    private void encode(List<RecordOp> ops, List<KeyValueStore.Change> out) {
        for (RecordOp op : ops) {
            if (op instanceof RecordOp.Put put) {
                out.add(put(group, put));
                if (put.key().kind() == RecordKind.BATCH) {
                    highest = Math.max(highest, put.key().index());
                }
            } else if (op instanceof RecordOp.Delete delete) {
                encode(delete, out);
            } else {
                throw new IllegalArgumentException("unknown kind: " + op.getClass());
            }
        }
    }

    private void encode(RecordOp.Delete delete, List<KeyValueStore.Change> out) {
        RecordKind kind = delete.kind();
        boolean batches = kind == RecordKind.BATCH;
        long to = batches ? Math.min(delete.toExclusive(), highest + 1) : delete.toExclusive();
        if (to <= delete.from()) {
            return;
        }
        if (to - delete.from() > POINT_DELETES) {
            out.add(new KeyValueStore.Change.DeleteRange(
                    RecordFormat.key(group, kind, delete.from()), RecordFormat.key(group, kind, to)));
            return;
        }
        for (long index = delete.from(); index < to; index++) {
            out.add(new KeyValueStore.Change.Delete(RecordFormat.key(group, kind, index)));
        }
    }

    public static KeyValueStore.Change put(int group, RecordOp.Put put) {
        return put(new StoredRecord(group, put.key().kind(), put.key().index(), put.term(), put.hash(), put.payload()));
    }

    public static KeyValueStore.Change put(StoredRecord record) {
        return new KeyValueStore.Change.Put(
                RecordFormat.key(record.group(), record.kind(), record.index()), RecordFormat.encode(record));
    }

    /** The size of the entries that this log held when it was opened. */
    public long bytesAtOpening() {
        return bytesAtOpening;
    }

    /** The latest starts of the peers that were on disk when this log was opened. */
    public List<PeerIncarnation> peers() {
        Watermark found = slots.found();
        return found == null ? List.of() : found.peers();
    }

    /** The latest starts of this replica, this one included. */
    public OwnIncarnations starts() {
        return starts;
    }

    /** Whether a state loss of this log ends when it goes from epoch {@code from} into {@code next}. */
    public boolean lossEndsIn(EpochHistory next, long from) {
        return StateLossRule.ends(next, from, setup.self(), slots.noticedBy());
    }

    /** Whether the next watermark says that promises may be missing. Any thread. */
    public boolean hasLostState() {
        return slots.stateLost();
    }

    long incarnation() {
        return setup.incarnation();
    }

    WatermarkSlots slots() {
        return slots;
    }

    /**
     * The log that is to be opened, and its owner.
     *
     * @param incarnation a random number of this start, which reveals a rollback of the disk later; 0 for none
     * @param context the context of the first entry, whose members are {@code genesis}
     * @param history the epochs that the log has entered; null for a log that is in its first one
     */
    public record LogSetup(
            Disk disk,
            GroupContext context,
            Membership genesis,
            int self,
            Limits limits,
            long incarnation,
            @Nullable EpochHistory history) {
        /** For a start with this {@code incarnation}. */
        public LogSetup startedAs(long start) {
            return new LogSetup(disk, context, genesis, self, limits, start, history);
        }

        /** The limits must admit the entries of all these epochs. */
        public LogSetup in(EpochHistory epochs) {
            return epochs.epoch() == 0 ? this : new LogSetup(disk, context, genesis, self, limits, incarnation, epochs);
        }

        /** What the entry at {@code index} was agreed under. */
        GroupContext contextAt(long index) {
            return history == null ? context : history.context(history.epochAt(index));
        }

        /** The last entry of {@code epoch}; {@link Long#MAX_VALUE} unless the log has left it. */
        long endOf(long epoch) {
            return history == null || epoch >= history.epoch()
                    ? Long.MAX_VALUE
                    : history.boundary(history.following(epoch)).index();
        }

        int voters() {
            return history == null
                    ? genesis.members().size()
                    : history.roster().voters().size();
        }

        public LogSetup(Disk disk, GroupContext context, Membership genesis, int self, Limits limits) {
            this(disk, context, genesis, self, limits, 0, null);
        }

        Owner owner() {
            return Owner.of(context, self);
        }
    }

    /**
     * A log that was verified from its first to its last entry, and its content.
     *
     * @param hardState the later of log and watermark
     * @param boundary the entry before the first one held; {@link LogTail#EMPTY} for a log that was never compacted
     * @param snapshot the newest one marked in the log, which holds everything up to the boundary and maybe more
     * @param terms where each term's run of entries begins, ascending
     * @param configurations every configuration in the log, ascending; never empty
     * @param lastProposedNanos cluster time at the end of the log
     * @param lastDate the date of the last entry that has one; 0 for none
     * @param bootCounter the number of this start, already synced to log and watermark
     */
    public record OpenedLog(
            RecordLog log,
            HardState hardState,
            Recovery recovery,
            LogTail tail,
            LogTail boundary,
            @Nullable SnapshotMark snapshot,
            List<TermRun> terms,
            List<ConfigurationAt> configurations,
            long lastProposedNanos,
            long lastDate,
            long bootCounter) {
        /** The index of the first entry; a snapshot holds what was before. */
        public long firstIndex() {
            return boundary.index() + 1;
        }
    }
}
