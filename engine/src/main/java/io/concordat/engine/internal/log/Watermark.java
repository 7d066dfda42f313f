package io.concordat.engine.internal.log;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.runtime.internal.Invariant;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.ArrayList;
import java.util.List;

/**
 * How far the log was durable at the last sync, stored apart from the log: the log alone cannot show that its end was
 * lost. Fills one slot of a {@link SlotFile}: magic u32, version u8, state lost and copied u8 (bits 0, 1), cluster 16,
 * group u32, node u32, sequence u64, boot counter u64, term u64, vote u32, last index u64, last term u64, last hash 32,
 * settled boot u64, number of own starts u8 and the incarnation u64 of each, file id u64, number of peers u8 and for
 * each node u32, boot counter u64, incarnation u64, signature 64, the epoch u64 (0 in version 1), the start
 * that noticed the loss u64, the last file id u64, zeros, and CRC32C u32 in the last four bytes, over the whole slot.
 *
 * @param sequence the later of two intact slots counts
 * @param stateLost the replica has lost its state and has not recovered from its peers yet
 * @param copied the only sign of the loss is that the directory is a copy, by its file id or by the traces of another
 *     log in a store: an operator may confirm that it is the newest
 * @param fileId the slot file's {@link SlotFile#fileId} while the replica runs: a copy that was made meanwhile lacks
 *     what was promised after it. 0 after a clean stop, when the directory may be moved
 * @param peers the latest start that this replica has seen of each peer: reveals a peer whose disk was rolled back
 * @param epoch to which hard state and tail belong. Terms begin at 0 in each, so the epoch is compared first
 * @param noticedBy the incarnation that found the latest sign of the state loss. It stands for this disk in READY, so
 *     that the statement outlives a restart. 0 without a loss, and from releases before 0.4, which ignore it
 * @param lastFileId as {@code fileId}, but kept at a clean stop. 0 before the first start, so that a restore can move
 *     its files into place, and from releases before 0.15, which ignore it
 */
public record Watermark(
        Owner owner,
        long sequence,
        OwnIncarnations starts,
        HardState hardState,
        LogTail tail,
        boolean stateLost,
        boolean copied,
        long fileId,
        List<PeerIncarnation> peers,
        long epoch,
        long noticedBy,
        long lastFileId) {
    /** As many as fit a slot. In a larger group, a replica that restarts cannot detect the rollback of some peers. */
    static final int MAX_PEERS = 20;

    private static final int MAGIC = 0x434f4e57;
    private static final int VERSION = 2;

    /** Written in epoch 0, which earlier releases must be able to read. */
    private static final int WITHOUT_EPOCH = 1;

    private static final int CRC_AT = SlotFile.SLOT_BYTES - 4;

    public Watermark {
        peers = List.copyOf(peers);
        Invariant.check(peers.size() <= MAX_PEERS, "more peers than a slot holds");
    }

    /**
     * What this says about a log in {@code logEpoch}. A log in an earlier epoch has lost a handover, and all promises
     * after it. A log in a later one has stopped between its handover and the next watermark.
     *
     * @param ended whether that handover has ended the state loss
     */
    Watermark about(long logEpoch, boolean ended) {
        boolean lost = epoch > logEpoch;
        return epoch == logEpoch
                ? this
                : new Watermark(
                        owner,
                        sequence,
                        starts,
                        HardState.INITIAL,
                        LogTail.EMPTY,
                        (stateLost && !ended) || lost,
                        copied && !ended && !lost,
                        lost ? 0 : fileId,
                        peers,
                        logEpoch,
                        ended || lost ? 0 : noticedBy,
                        lastFileId);
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(SlotFile.SLOT_BYTES)
                .u32(MAGIC)
                .u8(epoch == 0 ? WITHOUT_EPOCH : VERSION)
                .u8((stateLost ? 1 : 0) | (copied ? 2 : 0))
                .raw(owner.cluster())
                .u32(owner.group())
                .u32(owner.node())
                .u64(sequence)
                .u64(starts.boot())
                .u64(hardState.term())
                .u32(hardState.vote())
                .u64(tail.index())
                .u64(tail.term())
                .raw(tail.hash().bytes())
                .u64(starts.settled())
                .u8(starts.incarnations().size());
        starts.incarnations().forEach(out::u64);
        out.u64(fileId).u8(peers.size());
        peers.forEach(peer -> out.u32(peer.node())
                .u64(peer.start().boot())
                .u64(peer.start().incarnation())
                .raw(peer.start().signature()));
        Bytes content = out.u64(epoch)
                .u64(noticedBy)
                .u64(lastFileId)
                .raw(Bytes.wrap(new byte[CRC_AT - out.size()]))
                .toBytes();
        return new ByteWriter(SlotFile.SLOT_BYTES)
                .raw(content)
                .u32(RecordFormat.crc(content))
                .toBytes();
    }

    static Watermark decode(Bytes slot) throws MalformedException {
        ByteReader in = checked(slot);
        int version = in.u8();
        if (version != VERSION && version != WITHOUT_EPOCH) {
            throw new MalformedException("watermark version " + version + ", this build reads " + VERSION);
        }
        int loss = in.u8();
        Owner owner = new Owner(in.raw(16), in.u32(), in.u32());
        long sequence = in.u64();
        long boots = in.u64();
        HardState hardState = new HardState(in.u64(), in.u32());
        long index = in.u64();
        long term = in.u64();
        LogTail tail = new LogTail(term, index, new Hash(in.raw(Hash.LENGTH)));
        OwnIncarnations starts = new OwnIncarnations(boots, in.u64(), incarnations(in));
        long fileId = in.u64();
        int count = in.u8();
        if (count > MAX_PEERS) {
            throw new MalformedException("a watermark of " + count + " peers");
        }
        List<PeerIncarnation> peers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            peers.add(new PeerIncarnation(
                    in.u32(), new SignedStart(in.u64(), in.u64(), in.raw(SignedStart.SIGNATURE_LENGTH))));
        }

        return new Watermark(
                owner,
                sequence,
                starts,
                hardState,
                tail,
                (loss & 1) != 0,
                (loss & 2) != 0,
                fileId,
                peers,
                in.u64(),
                in.u64(),
                in.u64());
    }

    private static List<Long> incarnations(ByteReader in) throws MalformedException {
        int starts = in.u8();
        if (starts > OwnIncarnations.MAX) {
            throw new MalformedException("a watermark of " + starts + " starts");
        }
        List<Long> incarnations = new ArrayList<>();
        for (int i = 0; i < starts; i++) {
            incarnations.add(in.u64());
        }
        return incarnations;
    }

    /** Whether the slot is undamaged and was written by a later format. */
    static boolean isNewer(Bytes slot) {
        try {
            return checked(slot).u8() > VERSION;
        } catch (MalformedException e) {
            return false;
        }
    }

    private static ByteReader checked(Bytes slot) throws MalformedException {
        if (slot.length() != SlotFile.SLOT_BYTES) {
            throw new MalformedException("a slot has " + SlotFile.SLOT_BYTES + " bytes, not " + slot.length());
        }
        ByteReader in = new ByteReader(slot);
        if (in.u32() != MAGIC) {
            throw new MalformedException("not a watermark");
        }
        int stored = new ByteReader(slot.slice(CRC_AT, 4)).u32();
        if (stored != RecordFormat.crc(slot.slice(0, CRC_AT))) {
            throw new MalformedException("checksum mismatch");
        }
        return in;
    }

    /**
     * The latest starts of one replica, as its own disk stores them. A disk that was rolled back lacks some of them,
     * and gives their numbers to other incarnations: a peer that has seen one of the lost starts can detect that.
     *
     * @param boot the number of the latest start
     * @param settled starts up to this number may be missing here: the replica has recovered from that loss
     * @param incarnations the incarnations of the starts {@code boot}, {@code boot - 1}, and so on; 0 for one that
     *     failed before a peer could see it
     */
    public record OwnIncarnations(long boot, long settled, List<Long> incarnations) {
        /** A peer that has not seen this replica for so many starts cannot detect a rollback. */
        public static final int MAX = 16;

        static final OwnIncarnations NONE = new OwnIncarnations(0, 0, List.of());

        public OwnIncarnations {
            incarnations = List.copyOf(incarnations);
        }

        OwnIncarnations start(long number, long incarnation) {
            List<Long> latest = new ArrayList<>();
            latest.add(incarnation);
            // A start is counted in the log first: the numbers between were starts that failed before they came here.
            for (long failed = number - 1; failed > boot && latest.size() < MAX; failed--) {
                latest.add(0L);
            }
            latest.addAll(incarnations.subList(0, Math.min(incarnations.size(), MAX - latest.size())));
            return new OwnIncarnations(number, settled, latest);
        }

        OwnIncarnations settle(long number) {
            return number <= boot
                    ? new OwnIncarnations(boot, boot, incarnations)
                    : new OwnIncarnations(number, number, List.of());
        }

        /** Whether this disk has lost the start {@code number}, which a peer has seen as {@code incarnation}. */
        public boolean lacks(long number, long incarnation) {
            if (number > boot) {
                return true;
            }
            long at = boot - number;
            boolean known = number > settled && incarnation != 0 && at < incarnations.size();
            return known && incarnations.get((int) at) != incarnation;
        }
    }

    /** The replica whose state a disk holds. */
    record Owner(Bytes cluster, int group, int node) {
        static Owner of(GroupContext context, int self) {
            return new Owner(context.cluster(), context.group(), self);
        }

        /** Refuses the state of another node or group. */
        void mustOwn(Owner found, String where) throws StorageException {
            if (!cluster.equals(found.cluster)) {
                throw new StorageException(
                        ErrorCode.WRONG_CLUSTER,
                        where + " belongs to cluster " + found.cluster.toHex() + ", not " + cluster.toHex());
            }
            if (group != found.group || node != found.node) {
                throw new StorageException(
                        ErrorCode.WRONG_IDENTITY,
                        where + " belongs to group " + Integer.toUnsignedString(found.group) + " of node " + found.node
                                + ", not to group " + Integer.toUnsignedString(group) + " of node " + node);
            }
        }
    }

    /** The latest start that this replica has seen of a peer, signed by that peer. */
    public record PeerIncarnation(int node, SignedStart start) {
        long boot() {
            return start.boot();
        }
    }
}
