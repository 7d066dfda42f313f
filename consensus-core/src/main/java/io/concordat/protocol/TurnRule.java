package io.concordat.protocol;

/**
 * When a replica needs a turn to get ticks. A node with many groups lets only some of them do costly background work at
 * a time, as after its start. A replica with work for a client needs no turn under either rule.
 */
public enum TurnRule {
    /**
     * Raft: a follower or candidate needs a turn while it has no leader. It keeps the turn after the election until it
     * sleeps, because its heartbeats cost as much as the votes. An idle leader whose quorum could sleep needs a turn to
     * stay awake for another voter.
     */
    TO_ELECT,
    /**
     * PBFT: a replica needs a turn for all that it does without work, between a start or a wake-up and its sleep. It
     * must have no timeout while it is idle, keep its leader while it waits, and tolerate ticks that are 160 ms apart.
     */
    TO_IDLE
}
