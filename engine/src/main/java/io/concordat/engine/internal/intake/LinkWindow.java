package io.concordat.engine.internal.intake;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How many bytes a leader may propose while its links are thin: it keeps no more undecided than the group has decided
 * in the last two seconds. That fills the links, and the rest of the load waits in the {@link FairQueue}. There a small
 * request can overtake it. Beyond another window of bytes, a large one is better refused at once. Pure.
 */
final class LinkWindow {
    static final long HORIZON_NANOS = 2_000_000_000L;
    static final int LEAST_BYTES = 128 << 10;
    /** Such as the renewal of a lock, which must get through an overload. */
    static final int SMALL_BYTES = 4 << 10;

    /** A link counts as thin for so long after a frame was in transit on it. */
    static final long MEMORY_NANOS = 10_000_000_000L;

    private final Deque<Undecided> undecided = new ArrayDeque<>();
    private final Deque<Decided> recent = new ArrayDeque<>();
    private long undecidedBytes;
    private long recentBytes;
    private boolean thin;
    private long thinSince;
    private long thinAt;

    private record Undecided(long index, long bytes) {}

    private record Decided(long at, long bytes) {}

    void tick(long now, boolean inTransit) {
        thinSince = thin ? thinSince : now;
        thinAt = inTransit ? now : thinAt;
        thin = inTransit || (thin && now - thinAt < MEMORY_NANOS);
    }

    boolean applies() {
        return thin;
    }

    void accepted(long index, long bytes) {
        undecided.addLast(new Undecided(index, bytes));
        undecidedBytes += bytes;
    }

    /** The entries up to {@code index} are committed. */
    void decided(long now, long index) {
        while (!undecided.isEmpty() && undecided.getFirst().index() <= index) {
            long bytes = undecided.removeFirst().bytes();
            undecidedBytes -= bytes;
            recent.addLast(new Decided(now, bytes));
            recentBytes += bytes;
        }
        while (!recent.isEmpty() && now - recent.getFirst().at() > HORIZON_NANOS) {
            recentBytes -= recent.removeFirst().bytes();
        }
    }

    /** Whether another batch may be proposed. Its first bundle may exceed the window. */
    boolean hasRoom() {
        return !thin || undecidedBytes < window();
    }

    /** Whether a bundle would wait too long behind {@code queued} bytes. The rate is known only after the horizon. */
    boolean refuses(long now, long queued, int bundleBytes) {
        return thin && now - thinSince > HORIZON_NANOS && queued >= window() && bundleBytes > SMALL_BYTES;
    }

    /** The size of a full batch. Two fit the window, so that one travels while the other is voted on. */
    int batchBytes(int usual) {
        return thin ? (int) Math.min(usual, window() / 2) : usual;
    }

    private long window() {
        return Math.max(LEAST_BYTES, recentBytes);
    }

    /** The proposals may be lost. */
    void leaderChanged() {
        undecided.clear();
        undecidedBytes = 0;
    }
}
