package io.concordat.engine.internal.log;

import io.concordat.batch.Batch;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.protocol.ProtocolStart.TermRun;
import io.concordat.protocol.SnapshotMark;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of reading a whole log: terms and configurations, not the entries. */
public final class LogContents {
    final List<TermRun> terms = new ArrayList<>();
    final List<ConfigurationAt> configurations = new ArrayList<>();
    /** The last entry that is not in the log any more. */
    LogTail boundary;

    long lastProposedNanos;
    long lastDate = BatchDate.NONE;
    long bytes;
    LogTail tail;
    /** The entry at the watched index, if the log holds it. */
    @Nullable
    LogTail seen;

    private final long watched;
    private final @Nullable LogStart start;
    private @Nullable LogTail atSnapshot;
    private @Nullable LogEntry genesis;

    private LogContents(@Nullable LogStart start, long watched) {
        this.start = start;
        this.tail = start == null ? LogTail.EMPTY : start.boundary();
        this.boundary = tail;
        this.watched = watched;
        if (start != null) {
            configurations.add(new ConfigurationAt(tail.index(), start.membership()));
            lastProposedNanos = start.snapshot().clusterNanos();
            seen = tail.index() == watched ? tail : null;
        }
    }

    /** How the store is read: it may verify its own checksums too. */
    interface Scan {
        void over(Bytes from, Bytes to, KeyValueStore.Visitor visitor) throws IOException;
    }

    /** Sees every entry of a walk. */
    interface Inspection {
        void see(LogEntry entry) throws StorageException;
    }

    /**
     * Walks the log.
     *
     * @param watched the index whose term and hash the caller wants to compare
     */
    static LogContents walk(LogSetup setup, long watched, Inspection inspection, Scan scan) throws StorageException {
        int group = setup.context().group();
        LogStart start = mark(setup.disk().store(), group);
        LogContents contents = new LogContents(start, watched);
        ChainWalk walk = new ChainWalk(setup, contents.boundary);
        Bytes from = RecordFormat.key(group, RecordKind.BATCH, contents.firstIndex());
        scan(scan, from, RecordFormat.endOf(group, RecordKind.BATCH), (key, value) -> {
            LogEntry entry = walk.next(key, value);
            // The chain covers only the headers of the bundles.
            if (!entry.batch().intact()) {
                throw damaged(
                        group,
                        RecordKind.BATCH,
                        entry.index(),
                        new MalformedException("a payload differs from its digest"));
            }
            inspection.see(entry);
            contents.add(entry);
            return true;
        });
        contents.mustBeginWith(setup);
        contents.mustReachSnapshot();
        return contents;
    }

    /** A log that holds the genesis entry alone. */
    static LogContents ofGenesis(LogSetup setup) {
        LogContents contents = new LogContents(null, 0);
        contents.add(LogChain.genesis(setup.context(), setup.genesis()));
        return contents;
    }

    /** Where the log begins; older records that a crash has left are ignored. */
    public static @Nullable LogStart mark(KeyValueStore store, int group) throws StorageException {
        StoredRecord mark = get(store, group, RecordKind.SNAPSHOT_MARK, 0);
        if (mark == null) {
            return null;
        }
        try {
            return LogStart.decode(mark.term(), mark.hash(), mark.payload());
        } catch (MalformedException e) {
            throw damaged(group, RecordKind.SNAPSHOT_MARK, 0, e);
        }
    }

    /** The members that the first entry names. The chain proves that it is the first entry of this cluster. */
    public static @Nullable Membership genesis(Disk disk, int group, Limits limits) throws StorageException {
        StoredRecord first = get(disk.store(), group, RecordKind.BATCH, 1);
        if (first == null) {
            return null;
        }
        try {
            return Batch.decode(first.payload(), limits).membership();
        } catch (MalformedException e) {
            throw damaged(group, RecordKind.BATCH, 1, e);
        }
    }

    static StorageException damaged(int group, RecordKind kind, long index, MalformedException e) {
        return StorageException.failed(StoredRecord.name(group, kind, index) + ": " + e.getMessage(), e);
    }

    /**
     * What the snapshot holds was committed and executed here. A log that ends below the snapshot therefore begins
     * again after it, and a log that goes further must contain the snapshot's last entry.
     */
    private void mustReachSnapshot() throws StorageException {
        LogStart from = start;
        if (from == null) {
            return;
        }
        LogTail held = from.snapshot().id().position();
        if (tail.index() < held.index()) {
            terms.clear();
            configurations.clear();
            configurations.add(new ConfigurationAt(held.index(), from.snapshot().membership()));
            boundary = held;
            tail = held;
            seen = held.index() == watched ? held : seen;
        } else if (atSnapshot != null && !atSnapshot.equals(held)) {
            throw StorageException.failed("the log holds " + atSnapshot + " where its snapshot holds " + held, null);
        }
    }

    static @Nullable StoredRecord get(KeyValueStore store, int group, RecordKind kind, long index)
            throws StorageException {
        Bytes key = RecordFormat.key(group, kind, index);
        Bytes value;
        try {
            value = store.get(key);
        } catch (IOException e) {
            throw unreadable(StoredRecord.name(group, kind, index), e);
        }
        return value == null ? null : ChainWalk.decode(key, value, group, kind);
    }

    static void scan(KeyValueStore store, Bytes from, Bytes to, KeyValueStore.Visitor visitor) throws StorageException {
        scan(store::scan, from, to, visitor);
    }

    private static void scan(Scan scan, Bytes from, Bytes to, KeyValueStore.Visitor visitor) throws StorageException {
        try {
            scan.over(from, to, visitor);
        } catch (IOException e) {
            throw unreadable("the log", e);
        }
    }

    private static StorageException unreadable(String what, IOException e) {
        return e instanceof StorageException ours
                ? ours
                : StorageException.failed(what + " cannot be read: " + e.getMessage(), e);
    }

    /** Every member starts from the same entry; another one means another cluster's configuration file. */
    private void mustBeginWith(LogSetup setup) throws StorageException {
        LogEntry first = genesis;
        if (first == null) {
            return;
        }
        Hash found = first.hash();
        // Not that of the setup if epoch 0 has no entries.
        GroupContext context = setup.contextAt(1);
        long epoch = context.equals(setup.context()) ? setup.genesis().epoch() : context.epoch();
        Membership members = new Membership(epoch, setup.genesis().members(), List.of());
        // Data format 1 also stored the keys of clients, which may have changed since.
        Membership stored = first.batch().membership();
        boolean sameMembers = stored != null
                && !stored.clientKeys().isEmpty()
                && stored.withoutClients().equals(members);
        Hash expected = LogChain.genesis(context, members).hash();
        if (!sameMembers && !found.equals(expected)) {
            throw new StorageException(
                    ErrorCode.WRONG_CONFIGURATION,
                    "the log starts from genesis " + found + ", the configuration given is " + expected);
        }
    }

    void add(LogEntry entry) {
        if (terms.isEmpty() || terms.get(terms.size() - 1).term() != entry.term()) {
            terms.add(new TermRun(entry.index(), entry.term()));
        }
        Membership membership = entry.batch().membership();
        if (membership != null) {
            configurations.add(new ConfigurationAt(entry.index(), membership));
        }
        bytes += entry.size();
        genesis = entry.index() == 1 ? entry : genesis;
        lastProposedNanos = Math.max(lastProposedNanos, entry.batch().proposedNanos());
        lastDate = BatchDate.isDate(entry.batch().wallMillis()) ? entry.batch().wallMillis() : lastDate;
        tail = new LogTail(entry.term(), entry.index(), entry.hash());
        seen = entry.index() == watched ? tail : seen;
        LogStart from = start;
        atSnapshot = from != null && entry.index() == from.snapshot().index() ? tail : atSnapshot;
    }

    /** The new beginning of a log that ended below its snapshot, which must be written to disk; null otherwise. */
    @Nullable
    LogStart restart(long genesisEpoch) {
        LogStart from = start;
        return from == null || boundary.equals(from.boundary())
                ? null
                : new LogStart(boundary, from.snapshot().membership(), genesisEpoch, from.snapshot());
    }

    long firstIndex() {
        return boundary.index() + 1;
    }

    /** The newest snapshot marked. */
    @Nullable
    SnapshotMark snapshot() {
        return start == null ? null : start.snapshot();
    }

    /**
     * Checks batch records one after the other, in the order of their index: checksum, key, structure, contiguity and
     * the link to the entry before.
     */
    static final class ChainWalk {
        private final LogSetup setup;
        private final GroupContext context;
        private final Limits limits;
        private final KeyValueStore bodies;
        private @Nullable LogTail previous;

        /** The context of the entries up to {@link #epochEnd}. Finding it takes a step for each later epoch. */
        private GroupContext agreedIn;

        private long epochEnd = Long.MIN_VALUE;

        /** @param previous what the first entry must follow, or null to take the first entry as it comes */
        ChainWalk(LogSetup setup, @Nullable LogTail previous) {
            this.setup = setup;
            this.context = setup.context();
            this.limits = setup.limits();
            this.bodies = setup.disk().store();
            this.previous = previous;
            this.agreedIn = context;
        }

        LogEntry next(Bytes key, Bytes value) throws StorageException {
            StoredRecord record = decode(key, value, context.group(), RecordKind.BATCH);
            try {
                Batch batch =
                        Batch.decode(record.payload().isEmpty() ? body(record.index()) : record.payload(), limits);
                if (batch.index() != record.index()) {
                    throw new MalformedException("holds batch " + batch.index());
                }
                LogEntry entry = new LogEntry(record.term(), record.hash(), batch);
                mustFollow(entry);
                previous = new LogTail(entry.term(), entry.index(), entry.hash());
                return entry;
            } catch (MalformedException e) {
                throw damaged(context.group(), RecordKind.BATCH, record.index(), e);
            }
        }

        private Bytes body(long index) throws StorageException, MalformedException {
            StoredRecord body = LogContents.get(bodies, context.group(), RecordKind.BODY, index);
            if (body == null) {
                throw new MalformedException("its body is missing");
            }
            return body.payload();
        }

        private void mustFollow(LogEntry entry) throws MalformedException {
            LogTail before = previous;
            if (before == null) {
                return;
            }
            if (entry.index() != before.index() + 1) {
                throw new MalformedException("follows " + before.index() + ": records between them are missing");
            }
            if (entry.index() > epochEnd) {
                agreedIn = setup.contextAt(entry.index());
                epochEnd = setup.endOf(agreedIn.epoch());
            }
            if (entry.term() < before.term()
                    && agreedIn.epoch() == setup.contextAt(before.index()).epoch()) {
                throw new MalformedException("term " + entry.term() + " follows term " + before.term());
            }
            Hash link = LogChain.link(before.hash(), entry.term(), entry.batch().digest(agreedIn));
            if (!link.equals(entry.hash())) {
                throw new MalformedException("its hash does not continue the chain");
            }
        }

        /** Decodes a record or says which one is damaged. */
        static StoredRecord decode(Bytes key, Bytes value, int group, RecordKind kind) throws StorageException {
            try {
                return RecordFormat.decode(key, value);
            } catch (MalformedException e) {
                String name =
                        "group " + Integer.toUnsignedString(group) + " record " + kind + " under key " + key.toHex();
                if (RecordFormat.isNewer(value)) {
                    throw new StorageException(ErrorCode.WRONG_VERSION, name + " was written by a newer version", e);
                }
                throw StorageException.failed(name + ": " + e.getMessage(), e);
            }
        }
    }
}
