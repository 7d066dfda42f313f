package io.concordat.simulation.internal.invariants;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.PromiseRules.DurableImage;
import io.concordat.simulation.internal.disk.SimulatedDisk.SyncObserver;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The log of one group as the synced disk holds it, updated record by record. */
public final class DiskImage implements DurableImage, SyncObserver {
    private final int group;
    private final Listener listener;
    private final Bytes firstEpochKey;
    private final Bytes afterEpochKeys;
    private final EntryTable entries = new EntryTable();
    private final TreeMap<Long, Bytes> ownMessages = new TreeMap<>();
    private final TreeMap<Long, Hash> bodies = new TreeMap<>();
    private final TreeMap<Long, Hash> certificates = new TreeMap<>();
    private HardState hardState = HardState.INITIAL;
    private long epoch;
    private boolean hardStateChanged;

    /** Receives each durable change. */
    public interface Listener {
        void hardState(HardState next);

        void entry(long index, long term, Hash hash);

        /** The write that begins an epoch was handed to the disk. */
        default void switching() {}

        /** That write is synced. The records before it belong to the earlier epoch, those after it to this one. */
        default void entered(long epoch) {}

        default void certificate(Handover handover) {}

        /** A record on the disk cannot be read. */
        void unreadable(String why);
    }

    public DiskImage(int group, Listener listener) {
        this.group = group;
        this.listener = listener;
        this.firstEpochKey = RecordFormat.key(group, RecordKind.EXECUTION_RULES, 1);
        this.afterEpochKeys = RecordFormat.endOf(group, RecordKind.EXECUTION_RULES);
    }

    /** The observer of a disk that these groups share. */
    public static SyncObserver all(List<DiskImage> groups) {
        return new SyncObserver() {
            @Override
            public void written(List<Change> changes) {
                groups.forEach(image -> image.written(changes));
            }

            @Override
            public void synced(List<Change> changes) {
                groups.forEach(image -> image.synced(changes));
            }

            @Override
            public void replaced(SortedMap<Bytes, Bytes> content) {
                groups.forEach(image -> image.replaced(content));
            }
        };
    }

    /** The epoch that the synced log is in. */
    public long epoch() {
        return epoch;
    }

    @Override
    public void written(List<Change> changes) {
        if (beginsEpoch(changes)) {
            listener.switching();
        }
    }

    private boolean beginsEpoch(List<Change> changes) {
        return changes.stream()
                .anyMatch(change -> change instanceof Change.Put put
                        && put.key().compareTo(firstEpochKey) > 0
                        && put.key().compareTo(afterEpochKeys) < 0);
    }

    /** A write is atomic, so only its last hard state counts, in its last epoch. */
    @Override
    public void synced(List<Change> changes) {
        hardStateChanged = false;
        for (Change change : changes) {
            if (change instanceof Change.Put put) {
                put(put.key(), put.value(), true);
            } else if (change instanceof Change.Delete delete) {
                remove(delete.key(), null);
            } else if (change instanceof Change.DeleteRange range) {
                remove(range.from(), range.toExclusive());
            }
        }
        if (hardStateChanged) {
            listener.hardState(hardState);
        }
    }

    @Override
    public void replaced(SortedMap<Bytes, Bytes> content) {
        clear();
        content.forEach((key, value) -> put(key, value, false));
    }

    private void clear() {
        epoch = 0;
        entries.copyFrom(new EntryTable());
        ownMessages.clear();
        bodies.clear();
        certificates.clear();
        hardState = HardState.INITIAL;
    }

    private void put(Bytes key, Bytes value, boolean fresh) {
        try {
            if (new ByteReader(key).u32() != group) {
                return;
            }
            StoredRecord record = RecordFormat.decode(key, value);
            if (record.kind() == RecordKind.BATCH) {
                entries.put(record.index(), record.term(), record.hash());
                if (fresh) {
                    listener.entry(record.index(), record.term(), record.hash());
                }
            } else if (record.kind() == RecordKind.SNAPSHOT_MARK) {
                LogStart start = LogStart.decode(record.term(), record.hash(), record.payload());
                beginAfter(start.boundary());
            } else if (record.kind() == RecordKind.EXECUTION_RULES && record.index() > 1) {
                epochRecord(record, fresh);
            } else if (record.kind() == RecordKind.OWN_MESSAGE) {
                ownMessages.put(record.index(), record.payload());
            } else if (record.kind() == RecordKind.BODY) {
                bodies.put(record.index(), record.hash());
            } else if (record.kind() == RecordKind.CERTIFICATE) {
                certificates.put(record.index(), record.hash());
            } else if (record.kind() == RecordKind.HARD_STATE) {
                hardState = new HardState(record.term(), vote(record.payload()));
                hardStateChanged = true;
            }
        } catch (MalformedException e) {
            listener.unreadable(String.valueOf(e.getMessage()));
        }
    }

    /** The protocol of an epoch sees no entry of an earlier one, although the log may still hold them. */
    private void beginAfter(LogTail boundary) {
        if (boundary.index() >= entries.base()) {
            entries.startAfter(boundary.index(), boundary.term(), boundary.hash());
        }
    }

    /** Even indexes hold certificates, odd ones the configuration of an epoch that the log has entered. */
    private void epochRecord(StoredRecord record, boolean fresh) throws MalformedException {
        if (record.index() % 2 == 0) {
            Handover handover = ByteReader.all(record.payload(), HandoverCertificate::decode)
                    .handover();
            beginAfter(handover.boundary());
            listener.certificate(handover);
        } else {
            epoch = record.index() / 2;
            if (fresh) {
                listener.entered(epoch);
            }
        }
    }

    /** The payload is cluster (16 bytes), node, vote, boot counter. */
    private static int vote(Bytes payload) throws MalformedException {
        ByteReader in = new ByteReader(payload);
        in.raw(20);
        return in.u32();
    }

    private void remove(Bytes from, @Nullable Bytes to) {
        try {
            ByteReader key = new ByteReader(from);
            int kind = key.u32() == group ? key.u8() : 0;
            if (kind == RecordKind.EXECUTION_RULES.code() && to != null) {
                clear(); // the group begins anew
            }
            SortedMap<Long, ?> records = Map.of(
                            RecordKind.OWN_MESSAGE.code(), ownMessages,
                            RecordKind.BODY.code(), bodies,
                            RecordKind.CERTIFICATE.code(), certificates)
                    .get(kind);
            if (records != null || kind == RecordKind.BATCH.code()) {
                long first = key.u64();
                long end = to == null ? first + 1 : end(to, kind);
                if (records == null) {
                    entries.remove(first, end);
                } else {
                    records.subMap(first, end).clear();
                }
            }
        } catch (MalformedException e) {
            listener.unreadable(String.valueOf(e.getMessage()));
        }
    }

    private long end(Bytes to, int kind) throws MalformedException {
        ByteReader key = new ByteReader(to);
        boolean sameKind = key.u32() == group && key.u8() == kind;
        return sameKind ? key.u64() : Long.MAX_VALUE;
    }

    @Override
    public @Nullable Bytes record(RecordKind kind, long index) {
        return kind == RecordKind.OWN_MESSAGE ? ownMessages.get(index) : null;
    }

    @Override
    public @Nullable Hash digestOf(RecordKind kind, long index) {
        return switch (kind) {
            case BODY -> bodies.get(index);
            case CERTIFICATE -> certificates.get(index);
            default -> null;
        };
    }

    @Override
    public HardState hardState() {
        return hardState;
    }

    @Override
    public LogTail tail() {
        long last = entries.lastIndex();
        Hash hash = entries.hashAt(last);
        return hash == null ? LogTail.EMPTY : new LogTail(entries.termAt(last), last, hash);
    }

    @Override
    public long compactedTo() {
        return entries.base();
    }

    @Override
    public @Nullable Hash hashAt(long index) {
        return entries.hashAt(index);
    }

    @Override
    public long termAt(long index) {
        return entries.termAt(index);
    }

    /** What the next incarnation will find. */
    public EntryTable entries() {
        return entries;
    }

    /** The term and hash of each entry of a log, by index. A snapshot may hold the entries up to a base. */
    public static final class EntryTable {
        private final TreeMap<Long, LogTail> entries = new TreeMap<>();
        private LogTail base = LogTail.EMPTY;

        public long lastIndex() {
            return entries.isEmpty() ? base.index() : Math.max(base.index(), entries.lastKey());
        }

        private @Nullable LogTail at(long index) {
            return index == base.index()
                    ? (index == 0 ? null : base)
                    : index < base.index() ? null : entries.get(index);
        }

        /** -1 when there is none. */
        public long termAt(long index) {
            LogTail entry = at(index);
            return entry == null ? -1 : entry.term();
        }

        public @Nullable Hash hashAt(long index) {
            LogTail entry = at(index);
            return entry == null ? null : entry.hash();
        }

        /** The last entry that only a snapshot holds; 0 for none. */
        public long base() {
            return base.index();
        }

        /** A snapshot holds all entries up to {@code index} from now on. */
        public void startAfter(long index, long term, Hash hash) {
            base = new LogTail(term, index, hash);
        }

        public void put(long index, long term, Hash hash) {
            entries.put(index, new LogTail(term, index, hash));
        }

        /** Removes {@code from <= index < to}. */
        public void remove(long from, long to) {
            if (from < to) {
                entries.subMap(from, to).clear();
            }
        }

        public void copyFrom(EntryTable other) {
            entries.clear();
            entries.putAll(other.entries);
            base = other.base;
        }
    }
}
