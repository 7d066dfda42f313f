package io.concordat.net.internal.peer;

import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Tells the restart of a peer from a second process that runs as the same member. A new process always counts as a
 * restart, because the old connection may be dead without a sign. There are two processes only if the earlier one is
 * heard again. Not thread-safe.
 */
final class PeerProcesses {
    private static final int MOST_REPLACED = 8;

    /**
     * How long a process keeps the link against one that it has replaced. Either may be the copy, which clients cannot
     * reach, so neither may look healthy for long enough to attract leaders. Without turns, they would flood the log.
     */
    static final long TURN_NANOS = 4_000_000_000L;

    /** The last frames of a process that has ended may still arrive between the first visits of its successor. */
    private static final int VISITS_OF_A_RESTART = 3;

    private final Queue<Long> replaced = new ArrayDeque<>();
    private SignedStart linked = SignedStart.NONE;
    private long replacedAt;
    private long framesAtVisit;
    private int visits;

    /** The process with this start has opened a lane. */
    void linked(SignedStart start, long now) {
        if (start.incarnation() != linked.incarnation() && !linked.equals(SignedStart.NONE)) {
            replaced.remove(start.incarnation());
            replaced.add(linked.incarnation());
            replacedAt = now;
            if (replaced.size() > MOST_REPLACED) {
                replaced.remove();
            }
        }
        linked = start;
        visits = 0;
    }

    /** A later boot never waits: a delayed hello of its predecessor may have taken the link. */
    boolean awaitsTurn(SignedStart start, long now) {
        return replaced.contains(start.incarnation()) && start.boot() <= linked.boot() && now - replacedAt < TURN_NANOS;
    }

    /**
     * Counts a visit, and returns whether the linked process has kept sending while another one visits. A process
     * that waits to be dialled shows itself in no other way.
     *
     * @param frames how many have arrived on the link so far
     */
    boolean visitedBySecond(SignedStart visitor, long frames) {
        if (visitor.equals(SignedStart.NONE) || visitor.incarnation() == linked.incarnation()) {
            return false;
        }
        visits += frames == framesAtVisit ? 0 : 1;
        framesAtVisit = frames;
        return visits > VISITS_OF_A_RESTART;
    }
}
