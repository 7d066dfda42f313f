package io.concordat.raft;

import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;

/**
 * The role of a replica. A method that can end the role returns the {@link Transition} that it asks for; {@link Roles}
 * has the table.
 */
interface RoleState {
    Role role();

    /** Called when the role begins, except for the role in which a replica starts. */
    default Transition enter() {
        return Transition.NONE;
    }

    /** Called when the role ends. */
    default void leave() {}

    Transition tick();

    /** A message of the current term (pre-vote replies: of any), except those that every role answers alike. */
    Transition received(int sender, RaftMessage message);

    /** Whether a new term has begun and has no established leader yet. The replica does not rest then. */
    default boolean electing() {
        return false;
    }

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
    default Transition synced() {
        return Transition.NONE;
    }

    /** The {@link OwnClock} has lost {@code nanos}, so timeouts end that much later. */
    default void postpone(long nanos) {}

    /** Ticks were missing for {@code nanos}: conclusions from elapsed time are invalid. */
    default void paused(long nanos) {}

    /** This replica has slept until {@code nanos}, and has sent no heartbeats of its own. */
    default void sleptUntil(long nanos) {}

    /** The answer to a read of the log that this role or an earlier one requested. */
    default void logRead(Event.LogRead read) {}

    /** {@code restarted}: the node has another incarnation than before. */
    default void connected(int node, boolean restarted) {}

    default void unreachable(int node, boolean reset) {}

    /** Members in contact may still ask the leader for the entries after this one. */
    default long neededAfter() {
        return Long.MAX_VALUE;
    }

    /** After the plain message of {@code report} was received. */
    default void reported(int sender, HealthReport report) {}
}
