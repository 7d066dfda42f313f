package io.concordat.engine.internal.log;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.engine.internal.log.Watermark.PeerIncarnation;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A group's two slots and the content of the next one. All writes between two syncs go to the same slot, so that a
 * power cut can tear only that one. Confined to the log writer's loop once the log is open.
 */
final class WatermarkSlots {
    private final SlotFile file;
    private final Owner owner;
    private @Nullable Watermark found;
    private long epoch;
    private int nextSlot;
    /** The newest slot was found at opening. A killed process may have left it unsynced. */
    private boolean inherited;

    private long sequence;
    private OwnIncarnations starts;
    private HardState hardState = HardState.INITIAL;
    private LogTail tail = LogTail.EMPTY;
    private @Nullable LogTail missing;
    private volatile boolean stateLost;
    private boolean copied;
    private boolean closed;
    private volatile long noticedBy;
    private final TreeMap<Integer, PeerIncarnation> peers = new TreeMap<>();

    private WatermarkSlots(SlotFile file, Owner owner, @Nullable Watermark found, int newest) {
        this.file = file;
        this.owner = owner;
        this.found = found;
        this.sequence = found == null ? 0 : found.sequence();
        this.nextSlot = 1 - newest;
        this.inherited = found != null;
        this.starts = found == null ? OwnIncarnations.NONE : found.starts();
        if (found != null) {
            epoch = found.epoch();
            found.peers().forEach(peer -> peers.put(peer.node(), peer));
        }
    }

    /** Reads both slots; a damaged one counts as never written, a foreign or later one is refused. */
    static WatermarkSlots open(Disk disk, Owner owner) throws StorageException {
        SlotFile file;
        try {
            file = disk.slots(owner.group());
        } catch (StorageException e) {
            throw e;
        } catch (IOException e) {
            throw StorageException.failed("the watermark cannot be opened: " + e.getMessage(), e);
        }
        Watermark newest = null;
        int at = 1;
        for (int slot = 0; slot < SlotFile.SLOTS; slot++) {
            Watermark read = read(file, slot);
            if (read != null) {
                owner.mustOwn(read.owner(), "watermark slot " + slot);
                if (newest == null || read.sequence() > newest.sequence()) {
                    newest = read;
                    at = slot;
                }
            }
        }
        return new WatermarkSlots(file, owner, newest, at);
    }

    private static @Nullable Watermark read(SlotFile file, int slot) throws StorageException {
        Bytes content;
        try {
            content = file.read(slot);
        } catch (IOException e) {
            throw StorageException.failed("watermark slot " + slot + " cannot be read: " + e.getMessage(), e);
        }
        if (Watermark.isNewer(content)) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION, "watermark slot " + slot + " was written by a newer version");
        }
        try {
            return Watermark.decode(content);
        } catch (MalformedException e) {
            return null;
        }
    }

    /** The newest intact watermark at opening. */
    @Nullable
    Watermark found() {
        return found;
    }

    /** The log is in the newest epoch of {@code history}, or without one in epoch 0. Called before {@link #found}. */
    void logIsIn(@Nullable EpochHistory history, long incarnation) {
        epoch = history == null ? 0 : history.epoch();
        Watermark last = found;
        if (last != null) {
            boolean ended = history != null
                    && last.noticedBy() != 0
                    && StateLossRule.ends(history, last.epoch(), owner.node(), last.noticedBy());
            last = last.about(epoch, ended);
        }
        found = last;
        boolean nothingNew = last != null && last.noticedBy() != 0 && !copiedWhileRunning();
        noticedBy = last != null && nothingNew ? last.noticedBy() : incarnation;
    }

    /** See {@link Watermark#noticedBy}. Any thread. */
    long noticedBy() {
        return noticedBy;
    }

    /** Any thread. Earlier statements of READY do not cover what {@code incarnation} has noticed. */
    void noticed(long incarnation) {
        noticedBy = incarnation;
    }

    boolean stateLost() {
        return stateLost;
    }

    /** The log has entered an epoch, in which nothing is promised yet. Peers that have left make room for new ones. */
    void entered(long next, Roster members, HardState promised, LogTail end, boolean loss) {
        epoch = next;
        boolean acceptable = copied && loss;
        start(starts, promised, end, null, false);
        stateLost(loss);
        copied = acceptable;
        peers.keySet().removeIf(node -> members.member(node).isEmpty());
    }

    /** Begins a new incarnation. {@code lost}: the end that a short log once had, shown until the log has it again. */
    void start(OwnIncarnations own, HardState promised, LogTail end, @Nullable LogTail lost, boolean loss) {
        copied = loss && onlyCopied();
        starts = own;
        hardState = promised;
        tail = end;
        missing = lost;
        stateLost = loss;
    }

    /**
     * Whether these slots are a copy of those that a running replica wrote. The replica may have promised more after
     * the copy was made, and its peers cannot detect that, because there was no start in between.
     */
    boolean copiedWhileRunning() {
        return found != null && isOfAnotherFile(found.fileId());
    }

    /** Whether these slots are a copy, even one that was made after a clean stop. */
    boolean isCopy() {
        return found != null && isOfAnotherFile(found.lastFileId());
    }

    private boolean isOfAnotherFile(long id) {
        return id != 0 && file.fileId() != 0 && !file.hadFileId(id);
    }

    /** Whether the only sign of a state loss is that the disk was copied, before this start or an earlier one. */
    boolean onlyCopied() {
        return found != null && (found.stateLost() ? found.copied() : copiedWhileRunning());
    }

    /** See {@link RecordLog#acceptMoved}. */
    boolean acceptMoved() throws StorageException {
        Watermark last = found;
        if (last == null || !onlyCopied()) {
            return false;
        }
        start(last.starts(), last.hardState(), last.tail(), null, false);
        closed();
        writeSynced();
        return true;
    }

    /** Nothing more is promised by this incarnation: the next one may begin on a copy. */
    void closed() {
        closed = true;
    }

    /** Takes note of what is synced in the log from here on. */
    void advance(@Nullable HardState promised, @Nullable LogTail end) {
        hardState = promised == null ? hardState : promised;
        tail = end == null ? tail : end;
        LogTail lost = missing;
        if (lost != null && tail.atLeast(lost.term(), lost.index())) {
            missing = null;
        }
    }

    /** The log is about to end at {@code end}; returns whether that is lower, so that the slots must show it first. */
    boolean shorten(LogTail end) {
        if (missing != null || end.atLeast(tail.term(), tail.index())) {
            return false;
        }
        tail = end;
        return true;
    }

    /** Whether the replica has lost its state and has not recovered yet. */
    void stateLost(boolean lost) {
        stateLost = lost;
        copied = false;
    }

    /** The only sign of the loss that has just begun is that the directory may be a copy. */
    void lostOnlyAsCopy() {
        copied = stateLost;
    }

    /** Later starts get higher numbers than this. */
    void countOnFrom(long boots) {
        starts = starts.settle(Math.max(starts.boot(), boots));
    }

    /** Stores the latest start of a peer; returns whether it is a new one. */
    boolean peerStarted(PeerIncarnation peer) {
        PeerIncarnation before = peers.get(peer.node());
        if (before == null ? peers.size() >= Watermark.MAX_PEERS : before.boot() >= peer.boot()) {
            return false;
        }
        peers.put(peer.node(), peer);
        return true;
    }

    OwnIncarnations starts() {
        return starts;
    }

    /** Durable only after {@link #sync}. */
    void write() throws StorageException {
        LogTail shown = missing == null ? tail : missing;
        long fileId = closed ? 0 : file.fileId();
        Watermark next = new Watermark(
                owner,
                ++sequence,
                starts,
                hardState,
                shown,
                stateLost,
                copied,
                fileId,
                List.copyOf(peers.values()),
                epoch,
                stateLost ? noticedBy : 0,
                starts.boot() == 0 ? 0 : file.fileId());
        try {
            file.write(nextSlot, next.encode());
        } catch (IOException e) {
            throw StorageException.failed("the watermark cannot be written: " + e.getMessage(), e);
        }
    }

    /** Blocks until a slot is written and durable. */
    void writeSynced() throws StorageException {
        if (inherited) {
            // The write goes to the slot that may be the only durable one.
            inherited = false;
            awaitSync(file::sync);
        }
        write();
        awaitSync(this::sync);
    }

    private static void awaitSync(Consumer<Completion> sync) throws StorageException {
        Awaited synced = new Awaited();
        sync.accept(synced);
        synced.await("syncing the watermark");
    }

    /** After a write. The next write must wait for the completion. */
    void sync(Completion completion) {
        nextSlot = 1 - nextSlot;
        file.sync(completion);
    }
}
