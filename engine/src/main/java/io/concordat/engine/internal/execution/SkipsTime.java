package io.concordat.engine.internal.execution;

/**
 * A state machine in a test whose cluster time is ahead of the agreed one. The protocol and the sessions keep the
 * agreed time, so skipping an hour starts no election and ends no session.
 */
public interface SkipsTime {
    /** How far it is ahead in the batch {@code index}. It never decreases, and is the same on all members for ever. */
    long skippedNanos(long index);
}
