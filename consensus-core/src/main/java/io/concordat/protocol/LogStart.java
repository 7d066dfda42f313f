package io.concordat.protocol;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Membership;
import io.concordat.pacing.internal.LargeStates;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayDeque;

/**
 * Where a compacted log begins, and the snapshot that replaces the deleted part. It is one record ({@link
 * RecordKind#SNAPSHOT_MARK}), written together with the deletion, so that no crash leaves a log without its beginning.
 * The log may begin before the snapshot: these entries are kept for members that are a little behind.
 *
 * @param boundary the last deleted entry
 * @param membership in force at the boundary: the base for configurations in the following entries
 * @param genesisEpoch the epoch of the group's context, which is in the deleted first entry
 */
public record LogStart(LogTail boundary, Membership membership, long genesisEpoch, SnapshotMark snapshot) {
    public LogStart {
        Invariant.check(
                boundary.index() <= snapshot.index(),
                "the log begins after %d, its snapshot holds %d",
                boundary.index(),
                snapshot.index());
    }

    public RecordOp.Put toRecord() {
        ByteWriter out =
                new ByteWriter(1_024).u64(boundary.index()).u64(genesisEpoch).sized(membership.encode());
        RecordKey key = new RecordKey(RecordKind.SNAPSHOT_MARK, 0);
        return new RecordOp.Put(
                key, boundary.term(), boundary.hash(), snapshot.encode(out).toBytes());
    }

    /** Reads the payload of a record of {@code term} and {@code hash}. */
    public static LogStart decode(long term, io.concordat.bytes.Hash hash, Bytes payload) throws MalformedException {
        ByteReader in = new ByteReader(payload);
        long index = in.u64();
        long epoch = in.u64();
        Membership membership = Membership.decode(in.sized(SnapshotMark.MAX_MEMBERSHIP));
        SnapshotMark snapshot = SnapshotMark.decode(in);
        in.end();
        if (index < 0 || index > snapshot.index()) {
            throw new MalformedException("a log that begins after " + index + ", its snapshot at " + snapshot.index());
        }
        return new LogStart(new LogTail(term, index, hash), membership, epoch, snapshot);
    }

    /**
     * Decides how much of the log to keep before the newest snapshot. The part after the previous snapshot is always
     * kept, in case the newest one is damaged, and for members that were disconnected briefly. More is kept for
     * connected members that need it, within a bound in bytes. A log begins only where a snapshot ends. Confined to one
     * loop.
     */
    public static final class Retention {
        private static final int MAX = 1_024;

        private final ArrayDeque<MarkedSnapshot> snapshots = new ArrayDeque<>();
        private final long maxBytes;
        private long snapshotBytes;

        /** {@code appended}: bytes that this incarnation had appended to the log when the snapshot was marked. */
        private record MarkedSnapshot(LogTail at, long appended) {}

        /** @param maxBytes the maximum size of the log that is kept for members that are behind */
        public Retention(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /**
         * A snapshot was marked at {@code position}; {@code appended}: bytes that this incarnation has appended so far.
         */
        public void marked(LogTail position, long appended) {
            snapshots.addLast(new MarkedSnapshot(position, appended));
        }

        /**
         * As above, and a large snapshot raises the bound to its size. A transfer takes the longer the
         * larger the state is, so under a fixed bound a member would fetch a large one again and again.
         */
        public void marked(SnapshotMark mark, long appended) {
            snapshotBytes =
                    LargeStates.takesLongToFetch(mark.id().bytes(), mark.id().leastStoreBytes())
                            ? mark.id().bytes()
                            : 0;
            marked(mark.id().position(), appended);
        }

        /** An installed snapshot has replaced log and state. */
        public void restarted(LogTail position, long appended) {
            snapshots.clear();
            marked(position, appended);
        }

        /**
         * Returns where the log should begin after the last {@linkplain #marked marked} snapshot, or {@code boundary}
         * to delete nothing. All members have the entries up to {@code needed}.
         */
        public LogTail choose(LogTail boundary, long needed, long appended) {
            LogTail chosen = boundary;
            long bound = Math.max(maxBytes, snapshotBytes);
            while (snapshots.size() > 1) {
                MarkedSnapshot oldest = snapshots.getFirst();
                boolean bearable = appended - oldest.appended() < bound && snapshots.size() <= MAX;
                if (oldest.at().index() > needed && bearable) {
                    break;
                }
                chosen = oldest.at();
                snapshots.removeFirst();
            }
            return chosen;
        }

        /** As {@link #choose}, but at the snapshot {@code earlier} if that frees more. See {@link Protocol#trimLog}. */
        public LogTail trimmed(LogTail boundary, long neededAfter, long appendedBytes, LogTail earlier) {
            LogTail chosen = choose(boundary, neededAfter, appendedBytes);
            return earlier.index() > chosen.index() && earlier.index() <= neededAfter ? earlier : chosen;
        }
    }
}
