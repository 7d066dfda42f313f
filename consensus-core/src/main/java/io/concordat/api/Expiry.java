package io.concordat.api;

import io.concordat.bytes.Bytes;

/** Context of every change of the state: the time, and events to sessions. */
public interface Expiry {
    /**
     * The only clock of a state machine: nanoseconds since the group began. It does not advance while there is no
     * leader.
     */
    long clusterNanos();

    /**
     * Sends an event to a session. Events are numbered, delivered in order, and kept in the replicated state until they
     * are acknowledged. Ignored if the session has ended.
     */
    void emit(Bytes session, Bytes event);

    /**
     * Adds a {@link Changes.Change} to what the listeners of {@link Node#listen} get of this batch. Use it in {@link
     * StateMachine#expire} and {@link StateMachine#sessionEnded}, with the command that would have the same effect.
     * Nothing is executed or stored, and the change is dropped if the call fails.
     */
    default void publishChange(Bytes command, Bytes reply) {}

    /**
     * The cluster time at which {@code session} expires unless it is renewed; not after the present if it has ended. A
     * machine that releases something in {@link StateMachine#sessionEnded} cannot promise it for longer.
     */
    default long sessionDeadline(Bytes session) {
        return Long.MAX_VALUE;
    }

    /**
     * The revision of the engine's rules for this log entry. It is equal at all replicas: 1 for entries that were
     * written in data format 1, and otherwise that of the entry's {@link io.concordat.change.Configuration}.
     */
    default int revision() {
        return 2;
    }
}
