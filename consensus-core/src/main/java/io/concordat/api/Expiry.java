package io.concordat.api;

import io.concordat.bytes.Bytes;
import java.time.DateTimeException;
import java.time.Instant;

/** Context of every change of the state: the time, and events to sessions. */
public interface Expiry {
    /**
     * The clock for durations: nanoseconds since the group began. It never goes back, and does not advance while there
     * is no leader. So never turn a {@link #date} into cluster time.
     */
    long clusterNanos();

    /**
     * The median of the voters' wall clocks when this batch was proposed, in whole milliseconds. It is equal at all
     * replicas and in every replay. Like {@code now()} in a database it can step back, so order by {@link
     * Command#index}. A malicious PBFT primary can shift it by up to {@code pbft.date-tolerance}.
     *
     * <p>A class that wraps a context must forward this method.
     *
     * @throws DateTimeException if the batch has no date. Even if the machine catches it, a command is then refused
     *     with {@code NO_DATE}, and a timer or {@code sessionEnded} is undone, and repeated when there is a date
     */
    default Instant date() {
        throw new UnsupportedOperationException(getClass().getName() + " does not override date(). A wrapper of a"
                + " Command or Expiry must forward that method, and a context in a unit test must return a date");
    }

    /**
     * Whether this batch has a {@link #date}. Under Raft it has none while the voters' clocks give no agreed date. Ask
     * only if a call can do without, because {@link #date} alone is safe.
     */
    default boolean hasDate() {
        try {
            date();
            return true;
        } catch (DateTimeException none) {
            return false;
        }
    }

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
