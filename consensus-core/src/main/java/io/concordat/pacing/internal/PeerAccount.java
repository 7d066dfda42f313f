package io.concordat.pacing.internal;

import io.concordat.config.Limits;
import java.util.stream.Stream;

/** The memory that one peer may fill at a node, and the answers that it may ask for, in all groups. Thread-safe. */
public final class PeerAccount {
    public static final long ANSWERS_PER_SECOND = 32 << 20;

    /** Frames that wait for verification. Each connection has a part, and is not read while that is full. */
    public final Budget unverified = new Budget(0);

    /** Messages from their verification until the loop of their group takes them. */
    public final PeerMemory queued = new PeerMemory();

    /** Frames of a later epoch, and proposals whose turn has not come. Keeping them only saves a retransmission. */
    public final PeerMemory early = new PeerMemory();

    /** Its accepted proposals, until their slots are executed. */
    public final PeerMemory proposals = new PeerMemory();

    /** Batches that a protocol sends on request. A request of 100 bytes may cause an answer of a megabyte. */
    public final Allowance answers = new Allowance(ANSWERS_PER_SECOND);

    public PeerAccount(Limits limits, int groups) {
        resize(limits, groups);
    }

    /** What is taken stays taken. A single group gets half of each bound, which must suffice for a correct peer. */
    public void resize(Limits limits, int groups) {
        long window = Math.max(limits.peerWindowBytes(), 2L * limits.peerFrameBytes());
        unverified.resize(2 * window);
        queued.resize(2 * window, groups);
        early.resize(window, groups);
        proposals.resize(Math.max(limits.pendingBytes(), 16L * limits.batchBytes()), groups);
    }

    /** About the most that a peer can fill with any number of groups. Each purpose may be exceeded by one message. */
    public static long capacity(Limits limits) {
        PeerAccount empty = new PeerAccount(limits, 1);
        return empty.unverified.mostAtOnce()
                + Stream.of(empty.queued, empty.early, empty.proposals)
                        .mapToLong(memory -> memory.capacity() + limits.peerFrameBytes())
                        .sum();
    }

    public long heldBytes() {
        return unverified.taken() + queued.taken() + early.taken() + proposals.taken();
    }
}
