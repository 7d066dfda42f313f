package io.concordat.engine.internal.health;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.health.Trust.Agreement;
import io.concordat.engine.internal.health.Trust.Replay;
import io.concordat.engine.internal.health.Trust.Use;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.snapshot.SmallFiles;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Invariant;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.slf4j.Logger;

/**
 * Owns the {@link Trust} in the state of a group at this node, and in its snapshots. It outlasts epochs, and a file
 * beside the snapshots keeps a member outvoted over restarts. The file is written in the background: after a crash
 * before that write, the members find the difference again. Thread-safe.
 */
public final class StateStanding {
    private static final Logger LOG = Logs.of(StateStanding.class);
    private static final String FILE = "standing";
    /** A file of its own, because release 0.4 rejects any addition to {@link #FILE}. */
    private static final String REPAIR_FILE = "standing-repair";

    private static final Bytes REPAIR_TAG = Bytes.utf8("concordat/standing-repair/1\n");
    private static final Bytes TAG = Bytes.utf8("concordat/standing/1\n");
    private static final int MOST_BYTES = 512;
    private static final long NEVER = Long.MAX_VALUE;

    private final Disk disk;
    private final Loop readLoop;
    private final int group;
    private volatile Facts facts;
    private volatile Facts stored;
    private volatile long repairedAt;
    private volatile long storedRepair;
    private volatile Trust trust;
    private volatile long rewrittenAt;

    /**
     * @param differsAt the newest index at which the state differed from that of a quorum; 0 for none
     * @param cleanFrom earlier snapshots may hold that difference. {@link #NEVER} until a quorum confirms the state
     * @param rightBase the index of a base that was found equal to that of the others; 0 for none
     * @param quorum the voters that had the other state
     */
    private record Facts(long differsAt, long cleanFrom, long rightBase, List<Integer> quorum) {
        static final Facts NONE = new Facts(0, 0, 0, List.of());

        Bytes encode() {
            Bytes content = new ByteWriter(MOST_BYTES)
                    .raw(TAG)
                    .u64(differsAt)
                    .u64(cleanFrom)
                    .u64(rightBase)
                    .list(quorum, (voter, out) -> out.u32(voter))
                    .toBytes();
            return Bytes.concat(content, Hash.of(content).bytes());
        }

        static Facts decode(Bytes file) throws MalformedException {
            ByteReader in = new ByteReader(file);
            in.raw(TAG.length());
            Facts read = new Facts(in.u64(), in.u64(), in.u64(), in.list(Integer.BYTES, ByteReader::u32));
            if (!read.encode().equals(file)) {
                throw new MalformedException("its checksum is wrong");
            }
            return read;
        }
    }

    /** Blocks. */
    public StateStanding(Disk disk, Loop readLoop, int group) {
        this.disk = disk;
        this.readLoop = readLoop;
        this.group = group;
        this.stored = read(disk, group);
        this.facts = stored;
        try {
            this.storedRepair = readRepair(disk.snapshots(group));
        } catch (IOException | MalformedException e) {
            this.facts = unreadable(group, REPAIR_FILE, e, stored);
        }
        this.repairedAt = storedRepair;
        this.trust = new Trust(Replay.DONE, facts.cleanFrom() == NEVER ? Agreement.OUTVOTED : Agreement.AGREED);
    }

    private static long readRepair(SnapshotFolder folder) throws IOException, MalformedException {
        try {
            Bytes file = folder.read(REPAIR_FILE, MOST_BYTES);
            ByteReader in = new ByteReader(file);
            in.raw(REPAIR_TAG.length());
            long index = in.u64();
            if (!encodeRepair(index).equals(file)) {
                throw new MalformedException("its checksum is wrong");
            }
            return index;
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static Bytes encodeRepair(long index) {
        Bytes content = new ByteWriter(MOST_BYTES).raw(REPAIR_TAG).u64(index).toBytes();
        return Bytes.concat(content, Hash.of(content).bytes());
    }

    /** Whether a stopped member would be outvoted after a start from its snapshot at {@code index}. Blocks. */
    public static boolean wasOutvoted(Disk disk, int group, long index) {
        return index < read(disk, group).cleanFrom();
    }

    private static Facts read(Disk disk, int group) {
        try {
            return Facts.decode(disk.snapshots(group).read(FILE, MOST_BYTES));
        } catch (NoSuchFileException e) {
            return Facts.NONE;
        } catch (IOException | MalformedException e) {
            return unreadable(group, FILE, e, Facts.NONE);
        }
    }

    private static Facts unreadable(int group, String file, Exception cause, Facts known) {
        LOG.warn(
                "group {}: the file '{}' cannot be read ({}), so a quorum must confirm the state",
                group,
                file,
                cause.getMessage());
        return new Facts(Math.max(1, known.differsAt()), NEVER, known.rightBase(), known.quorum());
    }

    /** A replica begins with the state at {@code index}. */
    public synchronized void begins(long index) {
        if (index < facts.cleanFrom()) {
            outvoted(new Outvoted(facts.quorum(), facts.differsAt()));
        }
    }

    public boolean allows(Use use) {
        return trust.allows(use);
    }

    /**
     * The assertion for the places where something leaves the applying loop. It covers only the replay, because
     * another loop may change the agreement at any moment.
     */
    public void require(Use use) {
        if (!trust.replayAllows(use)) {
            throw new Invariant.Violation(trust + " does not allow " + use);
        }
    }

    /** Whether the state differs from that of a quorum, or from what a quorum had confirmed before the start. */
    public boolean needsRepair() {
        return !allows(Use.LEAD);
    }

    public Replay replay() {
        return trust.replay();
    }

    public synchronized void replayIsPending() {
        trust = trust.with(Replay.PENDING);
    }

    public synchronized void replayRuns() {
        trust = trust.with(Replay.RUNNING);
    }

    public synchronized void rewrittenAt(long index) {
        rewrittenAt = index;
        trust = trust.with(Replay.REWRITTEN);
    }

    /** Nothing is left to compare. A rewritten state stays so until it is {@link #replaced}. */
    public synchronized void replayEnded() {
        if (replay() != Replay.REWRITTEN) {
            trust = trust.with(Replay.DONE);
        }
    }

    /** The result of comparing fingerprints. An outvoted member stays so until it is {@link #confirmed}. */
    public synchronized void compared(Agreement found) {
        if (trust.agreement() != Agreement.OUTVOTED) {
            trust = trust.with(found);
        }
    }

    /** A snapshot of other members replaces the state. A rewritten one then needs a quorum's confirmation as usual. */
    public synchronized void replaced() {
        if (replay() == Replay.REWRITTEN) {
            outvoted(new Outvoted(facts.quorum(), rewrittenAt));
            trust = trust.with(Replay.DONE);
            rewrittenAt = 0;
        }
    }

    /** The newest index at which the state differed from that of a quorum; 0 for none. */
    public long differsAt() {
        return Math.max(rewrittenAt, facts.differsAt());
    }

    /**
     * The index that was executed when the last repair ended; 0 for never. The state was replaced at that index or
     * before, so results up to it may have come from a differing state. Release 0.4 has stored only {@link #differsAt},
     * which is therefore the least value.
     */
    public long repairedAt() {
        return Math.max(repairedAt, differsAt());
    }

    /** Earlier snapshots may hold a difference. */
    public long cleanFrom() {
        return facts.cleanFrom();
    }

    /** Whether others may get the snapshot at {@code index}. */
    public boolean vouchesFor(long index) {
        Facts now = facts;
        return !needsRepair() && (index >= now.cleanFrom() || index == now.rightBase());
    }

    /** As {@link #vouchesFor}, but false while the state is disputed. */
    public boolean shares(long index) {
        return vouchesFor(index) && allows(Use.SHARE);
    }

    /** The voters that have last outvoted this member. */
    public List<Integer> quorum() {
        return facts.quorum();
    }

    public synchronized void outvoted(Outvoted found) {
        facts = new Facts(Math.max(found.index(), facts.differsAt()), NEVER, facts.rightBase(), found.by());
        trust = trust.with(Agreement.OUTVOTED);
    }

    public synchronized void baseIsRight(long index) {
        facts = new Facts(facts.differsAt(), facts.cleanFrom(), index, facts.quorum());
    }

    /**
     * A quorum has had the present state at {@code index} or later. Returns false if a later difference is known by
     * now.
     *
     * @param newestSnapshot the newest one that may have been taken of a differing state
     * @param executed the index of the present state
     */
    public synchronized boolean confirmed(long index, long newestSnapshot, long executed) {
        boolean current = allows(Use.SIGN) && needsRepair() && index >= facts.differsAt();
        if (current) {
            repairedAt = Math.max(repairedAt, executed);
            facts = new Facts(
                    facts.differsAt(),
                    Math.max(facts.differsAt(), newestSnapshot + 1),
                    facts.rightBase(),
                    facts.quorum());
            trust = trust.with(Agreement.AGREED);
        }
        return current;
    }

    /** Writes the file if it is outdated. Called regularly, so a failed write is repeated. */
    public void store() {
        if (!facts.equals(stored) || repairedAt != storedRepair) {
            readLoop.execute(this::write);
        }
    }

    private void write() {
        Facts now = facts;
        long repair = repairedAt;
        try {
            SnapshotFolder folder = disk.snapshots(group);
            // In this order, a member that starts as confirmed also knows of its repair.
            if (repair != storedRepair) {
                SmallFiles.replace(folder, REPAIR_FILE, encodeRepair(repair));
                storedRepair = repair;
            }
            if (!now.equals(stored)) {
                SmallFiles.replace(folder, FILE, now.encode());
                stored = now;
            }
        } catch (IOException e) {
            LOG.debug("group {}: the file '{}' is written later: {}", group, FILE, e.getMessage());
        }
    }
}
