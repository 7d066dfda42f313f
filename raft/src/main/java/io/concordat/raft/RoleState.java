package io.concordat.raft;

import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;

/**
 * The role of a replica. All legal transitions:
 *
 * <pre>
 *   Follower     → PreCandidate   its leader is silent for an election timeout, or its connection was reset
 *   PreCandidate → Candidate      a majority would vote for it
 *   Follower     → Candidate      its leader transfers the leadership to it
 *   PreCandidate → PreCandidate   no majority answered: a new round
 *   Candidate    → Leader         a majority voted for it, itself included once that vote is synced
 *   Candidate    → PreCandidate   the election timed out
 *   any          → Follower       a later term, a leader of this term, a vote given, or a state loss;
 *                                 Leader also: no quorum in contact, or its own disk stalls
 * </pre>
 */
sealed interface RoleState permits Follower, Campaign, Leader {
    Role role();

    /** Called when the role begins, except for the role in which a replica starts. */
    default void enter() {}

    /** Called when the role ends. */
    default void leave() {}

    void tick();

    /** A message of the current term (pre-vote replies: of any), except those that every role answers alike. */
    void received(int sender, RaftMessage message);

    /** Whether the next tick may come as late as {@link RaftConfig#idleNanos}. */
    default boolean idle() {
        return false;
    }

    /** Whether an {@link #idle} role waits for nothing but heartbeats, or the answers to them. */
    default boolean quiescent() {
        return false;
    }

    /** See {@link io.concordat.protocol.Protocol#heardFrom}. */
    default void heardFrom(int node, long nanos) {}

    /** A write is done. */
    default void synced() {}

    /** Ticks were missing for {@code nanos}: conclusions from elapsed time are invalid. */
    default void paused(long nanos) {}

    /** The answer to a read of the log that this role or an earlier one requested. */
    default void logRead(Event.LogRead read) {}

    /** {@code restarted}: the node has another incarnation than before. */
    default void connected(int node, boolean restarted) {}

    default void unreachable(int node, boolean reset) {}

    /** Members in contact may still ask the leader for the entries after this one. */
    default long neededAfter() {
        return Long.MAX_VALUE;
    }

    /** Whether {@code next} may follow {@code this}; see the table above. */
    default boolean mayBecome(RoleState next) {
        if (next instanceof Follower) {
            return true;
        }
        if (next instanceof PreCandidate) {
            return !(this instanceof Leader);
        }
        return next instanceof Candidate
                ? this instanceof PreCandidate || this instanceof Follower
                : this instanceof Candidate;
    }
}
