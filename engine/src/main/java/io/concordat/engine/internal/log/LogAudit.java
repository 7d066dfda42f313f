package io.concordat.engine.internal.log;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.crypto.Verifier;
import io.concordat.engine.disk.Disk;
import io.concordat.engine.disk.KeyValueStore;
import io.concordat.engine.disk.StorageException;
import io.concordat.engine.internal.log.LogContents.ChainWalk;
import io.concordat.engine.internal.log.LogOpener.RecoveryDecision;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.ProofRules.Audit;
import io.concordat.protocol.ProofRules.ProofContext;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Verifies a group's log without changing it: for stopped nodes and copies of their directories. */
public final class LogAudit {
    private LogAudit() {}

    /**
     * What the next start of this node would find.
     *
     * @param start where a compacted log begins, null for one that holds its first entry
     * @param boots how often the group was opened here
     */
    public record Report(
            int group, long firstIndex, LogTail tail, Recovery recovery, @Nullable LogStart start, long boots) {}

    /**
     * Walks the whole log: checksums, keys, chain, payload digests, the watermark against it, and, where the protocol
     * certifies what it agrees on, every proof.
     *
     * @throws StorageException naming the first damaged record
     */
    public static Report audit(Disk disk, Bytes cluster, int node, int group, AuditTerms terms)
            throws StorageException {
        WatermarkSlots slots = WatermarkSlots.open(disk, new Owner(cluster, group, node));
        Watermark watermark = slots.found();
        long boots = slots.starts().boot();
        LogStart start = LogContents.mark(disk.store(), group);
        Membership genesis = start == null ? LogContents.genesis(disk, group, terms.limits()) : start.membership();
        if (genesis == null) {
            return new Report(group, 0, LogTail.EMPTY, new Recovery.StateLoss("the log has no beginning"), null, boots);
        }
        mustBeKnown(terms.members(), genesis, group);
        long epoch = start == null ? genesis.epoch() : start.genesisEpoch();
        GroupContext context = new GroupContext(cluster, group, epoch);
        LogSetup setup = new LogSetup(disk, context, genesis, node, terms.limits());
        boots = Math.max(boots, LogOpener.storedHardState(setup).bootCounter());
        ProofAudit proofs = proofs(setup, genesis, start, terms);
        LogContents contents = LogContents.walk(
                setup,
                watermark == null ? 0 : watermark.tail().index(),
                entry -> {
                    if (!entry.batch().intact()) {
                        throw refuted(group, RecordKind.BATCH, entry.index(), "a payload differs from its digest");
                    }
                    if (proofs != null) {
                        proofs.see(entry);
                    }
                },
                disk.store()::scan);
        if (proofs != null) {
            proofs.end(contents.tail);
        }
        Recovery recovery = RecoveryDecision.judge(watermark, slots.copiedWhileRunning(), contents.tail, contents.seen);
        return new Report(group, contents.firstIndex(), contents.tail, recovery, start, boots);
    }

    private static @Nullable ProofAudit proofs(
            LogSetup setup, Membership members, @Nullable LogStart start, AuditTerms terms) throws StorageException {
        if (!terms.proofs().certifies()) {
            return null;
        }
        ProofContext proofContext = new ProofContext(setup.context(), members, terms.verifier(), terms.limits());
        LogTail boundary = start == null ? LogTail.EMPTY : start.boundary();
        Audit examination = terms.proofs().examine(proofContext, setup.self(), boundary);
        ProofAudit audit = new ProofAudit(setup.disk().store(), setup.context().group(), examination);
        audit.ownRecords();
        if (start != null) {
            audit.snapshot(start.snapshot().id());
        }
        return audit;
    }

    /** A forged log may be valid for members with forged keys, so the keys must come from outside the log. */
    private static void mustBeKnown(@Nullable Membership known, Membership found, int group) throws StorageException {
        if (known != null && !known.withoutClients().equals(found.withoutClients())) {
            throw refuted(group, RecordKind.BATCH, 1, "its members are not those of the cluster's file");
        }
    }

    private static StorageException refuted(int group, RecordKind kind, long index, String error) {
        return StorageException.failed(StoredRecord.name(group, kind, index) + ": " + error, null);
    }

    /**
     * What a log is verified against.
     *
     * @param members those the group started with; null: those that its log names
     * @param proofs which records prove something, and how
     */
    public record AuditTerms(Limits limits, @Nullable Membership members, ProofRules proofs, Verifier verifier) {
        /** For form, checksums and chain alone. */
        public static AuditTerms of(Limits limits) {
            return new AuditTerms(limits, null, ProofRules.NONE, (key, message, signature) -> false);
        }
    }

    /**
     * Verifies certificates and other signed records. Signatures take most of the time, so entries are collected, and
     * each chunk of them is verified on all cores.
     */
    static final class ProofAudit {
        private static final int MAX_ENTRIES = 1_024;
        private static final long MAX_BYTES = 8 << 20;

        private final KeyValueStore store;
        private final int group;
        private final Audit examination;
        private final List<LogEntry> chunk = new ArrayList<>();
        private long bytes;

        ProofAudit(KeyValueStore store, int group, Audit examination) {
            this.store = store;
            this.group = group;
            this.examination = examination;
        }

        /** The records of the member itself: its signed messages, their bodies, and evidence against others. */
        void ownRecords() throws StorageException {
            for (RecordKind kind : List.of(RecordKind.OWN_MESSAGE, RecordKind.BODY, RecordKind.EVIDENCE)) {
                each(kind, 0, RecordFormat.endOf(group, kind), put -> {
                    String error = examination.record(put);
                    if (error != null) {
                        throw refuted(group, kind, put.key().index(), error);
                    }
                });
            }
        }

        void snapshot(SnapshotId id) throws StorageException {
            String error = examination.snapshot(id);
            if (error != null) {
                throw refuted(group, RecordKind.SNAPSHOT_MARK, 0, error);
            }
        }

        void see(LogEntry entry) throws StorageException {
            chunk.add(entry);
            bytes += entry.size();
            if (chunk.size() >= MAX_ENTRIES || bytes >= MAX_BYTES) {
                judge();
            }
        }

        void end(LogTail tail) throws StorageException {
            judge();
            String error = examination.end(tail);
            if (error != null) {
                throw refuted(group, RecordKind.BATCH, tail.index(), error);
            }
            each(RecordKind.CERTIFICATE, tail.index() + 1, RecordFormat.endOf(group, RecordKind.CERTIFICATE), put -> {
                throw refuted(
                        group,
                        RecordKind.CERTIFICATE,
                        put.key().index(),
                        "it proves an entry that the log does not hold");
            });
        }

        private void judge() throws StorageException {
            if (chunk.isEmpty()) {
                return;
            }
            SortedMap<Long, RecordOp.Put> certificates = new TreeMap<>();
            long last = chunk.get(chunk.size() - 1).index();
            Bytes end = RecordFormat.key(group, RecordKind.CERTIFICATE, last + 1);
            each(
                    RecordKind.CERTIFICATE,
                    chunk.get(0).index(),
                    end,
                    put -> certificates.put(put.key().index(), put));
            Optional<StorageException> first = chunk.parallelStream()
                    .map(entry -> {
                        String error = examination.entry(entry, certificates.get(entry.index()));
                        return error == null ? null : refuted(group, RecordKind.CERTIFICATE, entry.index(), error);
                    })
                    .filter(Objects::nonNull)
                    .findFirst();
            chunk.clear();
            bytes = 0;
            if (first.isPresent()) {
                throw first.get();
            }
        }

        private interface Inspection {
            void see(RecordOp.Put put) throws StorageException;
        }

        private void each(RecordKind kind, long from, Bytes end, Inspection inspection) throws StorageException {
            LogContents.scan(store, RecordFormat.key(group, kind, from), end, (key, value) -> {
                inspection.see(ChainWalk.decode(key, value, group, kind).toPut());
                return true;
            });
        }
    }
}
