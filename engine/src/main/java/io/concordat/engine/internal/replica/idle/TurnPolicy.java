package io.concordat.engine.internal.replica.idle;

import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;

/** How one replica follows a {@link TurnRule}: when it takes a turn, and how long it keeps it. Confined to the loop. */
interface TurnPolicy {
    /** Whether the replica may tick. Otherwise it is in the queue. {@code idle}: it has no work. */
    boolean permits(long now, Protocol.Status status, boolean idle);

    /** Whether a replica that has been idle sleeps now. If it does, it holds no turn. Asked after each event. */
    boolean sleeps(long now, Protocol.Status status, AgreeingVoters agreement);

    /** A message of a peer has arrived while the replica is in the queue. */
    default void peerIsAwake(long now) {}

    /** The replica has a leader and no work, and still has no state in which it could sleep, as with leases. */
    default void cannotSleep(long now) {}
}
