package io.concordat.pbft;

import io.concordat.config.Membership;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.PbftMessage.Offer;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.SnapshotMark;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the beginning of the log by a snapshot. A quorum must have signed its state (P48), because other
 * replicas can then get the deleted entries only in this form. One write marks the snapshot and deletes the
 * entries, their bodies and their certificates.
 */
final class PbftCompaction {
    private final PbftCore core;
    private final Checkpoints checkpoints;
    private final LogStart.Retention retention;
    private final Membership membership;
    private LogTail boundary;
    private @Nullable SnapshotMark marked;
    private @Nullable CheckpointCertificate proof;
    /** The newest snapshot that is written and not proved yet. */
    private @Nullable SnapshotMark waiting;

    private @Nullable LogTail trimming;

    PbftCompaction(PbftCore core, Checkpoints checkpoints, ProtocolStart start) {
        this.core = core;
        this.checkpoints = checkpoints;
        this.retention = new LogStart.Retention(core.config.trailingBytes());
        this.membership = start.members();
        this.boundary = start.boundary();
        SnapshotMark found = start.snapshot();
        if (found != null) {
            marked = found;
            retention.marked(found.id().position(), 0);
        }
    }

    /** Restores the proof, unless its snapshot was damaged and an older one is used. */
    void restored(CheckpointCertificate certificate) {
        SnapshotMark found = marked;
        if (found != null && Certificates.validate(certificate, found.id(), core.quorums) == null) {
            proof = certificate;
        }
    }

    /** The last slot that was deleted from the log. */
    long boundary() {
        return boundary.index();
    }

    /** The snapshot that replaces the deleted entries, for other replicas; null if there is none. */
    @Nullable
    Offer offer() {
        SnapshotMark found = marked;
        CheckpointCertificate known = proof;
        return found == null || known == null ? null : new Offer(known, found.id());
    }

    /** A snapshot of this replica's own state is on disk. */
    void ready(SnapshotMark mark) {
        if (mark.index() > markedIndex() && (waiting == null || waiting.index() < mark.index())) {
            waiting = mark;
            checkpoints.snapshotWritten(mark.index());
        }
    }

    private long markedIndex() {
        SnapshotMark found = marked;
        return found == null ? 0 : found.index();
    }

    /**
     * Marks a snapshot that is written and proved.
     *
     * @param needed the last index that no replica in contact needs
     * @param appended bytes that were appended to the log since the start
     * @return the index of the snapshot, 0 for none
     */
    long settle(LongSupplier needed, long appended) {
        SnapshotMark mark = waiting;
        CheckpointCertificate known = mark == null ? null : checkpoints.proofAt(mark.index());
        if (mark == null || known == null) {
            trim(needed, appended);
            return 0;
        }
        waiting = null;
        if (Certificates.validate(known, mark.id(), core.quorums) != null) {
            checkpoints.disproved(mark.index());
            return 0;
        }
        retention.marked(mark, appended);
        compact(retention.choose(boundary, needed.getAsLong(), appended), mark, known);
        return mark.index();
    }

    /** See {@link io.concordat.protocol.Protocol#trimLog}. */
    void trimSoon(LogTail earlier) {
        trimming = earlier;
    }

    private void trim(LongSupplier neededAfter, long appended) {
        LogTail earlier = trimming;
        trimming = null;
        if (earlier != null && marked != null && proof != null) {
            long needed = neededAfter.getAsLong();
            LogTail next = retention.trimmed(boundary, needed, appended, earlier);
            if (next.index() > boundary.index()) {
                compact(next, marked, proof);
            }
        }
    }

    private void compact(LogTail next, SnapshotMark mark, CheckpointCertificate known) {
        write(next, mark, known);
        if (next.index() > boundary.index()) {
            delete(next.index() + 1, next.index() + 1);
            boundary = next;
        }
        core.out.add(new Effect.Compact(next.index()));
    }

    /** Gives up a snapshot whose proof will not come, because a later one came first. Returns whether there was one. */
    boolean dropUnprovable() {
        SnapshotMark mark = waiting;
        if (mark == null || mark.index() >= checkpoints.highestProved() || checkpoints.proofAt(mark.index()) != null) {
            return false;
        }
        waiting = null;
        return true;
    }

    /** Replaces the whole log by the snapshot of another replica. Returns the number of that write. */
    long restart(SnapshotMark mark, CheckpointCertificate certificate, long appended) {
        LogTail position = mark.id().position();
        long seq = write(position, mark, certificate);
        delete(Long.MAX_VALUE, position.index() + 1);
        core.out.tailMoves();
        retention.restarted(position, appended);
        boundary = position;
        waiting = null;
        core.out.add(new Effect.Compact(position.index()));
        return seq;
    }

    private long write(LogTail beginning, SnapshotMark mark, CheckpointCertificate certificate) {
        marked = mark;
        proof = certificate;
        checkpoints.dropProofs(mark.index());
        core.out.write(new LogStart(beginning, membership, core.context.epoch(), mark).toRecord());
        return core.out.write(PbftRecords.marked(certificate));
    }

    private void delete(long entriesTo, long bodiesTo) {
        long from = boundary.index() + 1;
        core.out.write(new RecordOp.Delete(RecordKind.BATCH, from, entriesTo));
        core.out.write(new RecordOp.Delete(RecordKind.CERTIFICATE, from, entriesTo));
        core.out.write(new RecordOp.Delete(RecordKind.BODY, from, bodiesTo));
    }
}
