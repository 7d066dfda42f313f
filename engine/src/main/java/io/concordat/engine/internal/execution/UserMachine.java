package io.concordat.engine.internal.execution;

import io.concordat.api.Changes.Change;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The user's state machine over its part of the group's state. A call that throws has no effect: its writes are rolled
 * back, its events are dropped, and a new machine is opened, because fields of the old one may be half changed. The
 * same exception occurs on all replicas.
 *
 * <p>Two cases stop the replica instead: errors that may occur on one replica only (out of memory, a missing class),
 * and a machine with a structure of its own, which cannot be rolled back.
 */
final class UserMachine {
    private static final Logger LOG = LoggerFactory.getLogger(UserMachine.class);
    private static final Bytes SCOPE = Bytes.wrap(new byte[] {1});

    private final Supplier<StateMachine> source;
    private final MerkleState state;
    private final CurrentCommand moment;
    private final StateQuota quota;
    private final TreeMap<String, Integer> failures = new TreeMap<>();
    private StateMachine machine;
    private @Nullable List<Change> executed;

    private interface Call {
        @Nullable
        Bytes run(StateMachine machine);
    }

    UserMachine(Supplier<StateMachine> source, MerkleState state, CurrentCommand moment, StateQuota quota) {
        this.source = source;
        this.state = state;
        this.moment = moment;
        this.quota = quota;
        this.machine = opened();
    }

    private StateMachine opened() {
        KeyedState own = state.scoped(SCOPE);
        StateMachine fresh = source.get();
        fresh.open(own);
        return fresh;
    }

    /** For calls that change nothing. */
    StateMachine get() {
        return machine;
    }

    SortedMap<String, Long> metrics() {
        try {
            return machine.metrics();
        } catch (RuntimeException e) {
            return Collections.emptySortedMap();
        }
    }

    /** As {@link StateMachine#isFast}; false when the machine throws. */
    boolean isFast(Bytes request) {
        return answer(request, machine::isFast);
    }

    private static boolean answer(Bytes request, Predicate<Bytes> question) {
        try {
            return question.test(request);
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** Throws {@link CommandRefused} when the machine has failed. */
    Bytes command(Session session, Bytes command, long number) {
        if (quota.nearlyFull(session.clientKey()) && answer(command, machine::onlyAdds)) {
            throw full();
        }
        moment.command(session.id(), number, command);
        Bytes reply = call(
                () -> "command " + number + " of session " + session.id().toHex(),
                session.clientKey(),
                m -> m.apply(moment));
        if (reply == null) {
            throw new CommandRefused(
                    ErrorCode.FAILED,
                    "the state machine failed; the nodes' logs name the cause at index " + moment.index());
        }
        if (executed != null) {
            executed.add(new Change(command.compact(), reply));
        }
        return reply;
    }

    /** From now on {@link #takeChanges} has the commands that were executed. */
    void collectChanges() {
        executed = new ArrayList<>();
    }

    /** Hands over the changes since the last call, if there are any. */
    void takeChanges(Consumer<List<Change>> to) {
        if (executed != null && !executed.isEmpty()) {
            to.accept(executed);
            executed.clear();
        }
    }

    private static CommandRefused full() {
        return new CommandRefused(
                ErrorCode.STATE_FULL, "the state has reached limits.state-bytes or limits.state-bytes-per-client");
    }

    /** Returns false when the machine has thrown an exception. */
    boolean expire() {
        return call(() -> "expire", null, m -> {
                    m.expire(moment);
                    return Bytes.EMPTY;
                })
                != null;
    }

    void sessionEnded(Session session) {
        call(() -> "the end of session " + session.id().toHex(), null, m -> {
            m.sessionEnded(session.id(), moment);
            return Bytes.EMPTY;
        });
    }

    /**
     * Throws {@link IllegalStateException} when the machine throws. A query cannot write keyed state, so there is
     * nothing to roll back.
     */
    Bytes query(Query query) {
        try {
            return machine.query(query);
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Throwable e) {
            report("a query", query.index(), e);
            throw new IllegalStateException("the state machine cannot answer: " + e, e);
        }
    }

    /**
     * Null when the call has failed and was undone.
     *
     * @param client whose command it is; the group's own calls may always add
     */
    private @Nullable Bytes call(Supplier<String> what, @Nullable Bytes client, Call call) {
        state.mark();
        long before = state.bytes();
        try {
            Bytes reply = call.run(machine);
            if (reply == null) {
                throw new NullPointerException("a state machine must answer, not return null");
            }
            long growth = state.bytes() - before;
            if (client != null && !quota.admits(client, growth) && machine.freeze() == null) {
                undo(!machine.keyedOnly(moment.bytes()));
                throw full();
            }
            quota.charge(client == null ? Bytes.EMPTY : client, growth);
            moment.deliver();
            return reply;
        } catch (CommandRefused e) {
            throw e;
        } catch (Exception | AssertionError e) {
            if (machine.freeze() != null) {
                throw new ApplyFailedException(what.get(), moment.index(), e);
            }
            undo(true);
            report(what.get(), moment.index(), e);
            return null;
        }
    }

    private void undo(boolean derived) {
        state.undo();
        moment.drop();
        if (derived) {
            machine = opened();
        }
    }

    /** A client can repeat a failing command: each place in the code is logged at the 1st, 2nd, 4th, 8th … failure. */
    private void report(String what, long index, Throwable cause) {
        StackTraceElement[] trace = cause.getStackTrace();
        int times = failures.merge(cause.getClass() + (trace.length == 0 ? "" : " at " + trace[0]), 1, Integer::sum);
        if (Integer.bitCount(times) == 1) {
            LOG.warn(
                    "The state machine threw an exception in {} at index {} (the same as {} times before). The call"
                            + " changed nothing and the group continues. Correct the state machine.",
                    what,
                    index,
                    times - 1,
                    cause);
        }
    }

    /**
     * What the state machine sees of the command that is executed; one object per group, reused for every command.
     * Events are held until the call has succeeded.
     */
    static final class CurrentCommand implements Command {
        private final Sessions sessions;
        private long clusterNanos;
        private long index;
        private Bytes session = Bytes.EMPTY;
        private Bytes bytes = Bytes.EMPTY;
        private long number;
        private final List<Emitted> emitted = new ArrayList<>();

        private record Emitted(Bytes session, Bytes event) {}

        CurrentCommand(Sessions sessions) {
            this.sessions = sessions;
        }

        void batch(long batchIndex, long effectiveNanos) {
            index = batchIndex;
            clusterNanos = effectiveNanos;
        }

        void command(Bytes ofSession, long commandNumber, Bytes commandBytes) {
            session = ofSession;
            number = commandNumber;
            bytes = commandBytes;
        }

        @Override
        public Bytes bytes() {
            return bytes;
        }

        @Override
        public Bytes session() {
            return session;
        }

        @Override
        public long number() {
            return number;
        }

        @Override
        public Bytes clientKey() {
            Session sender = sessions.find(session);
            return sender == null ? session : sender.clientKey();
        }

        @Override
        public boolean maySpeakFor(Bytes other) {
            Session speaker = sessions.find(session);
            Session meant = sessions.find(other);
            return speaker != null && meant != null && speaker.clientKey().equals(meant.clientKey());
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long clusterNanos() {
            return clusterNanos;
        }

        @Override
        public int revision() {
            return sessions.firstRevision() ? 1 : Command.super.revision();
        }

        @Override
        public void emit(Bytes toSession, Bytes event) {
            emitted.add(new Emitted(Objects.requireNonNull(toSession), Objects.requireNonNull(event)));
        }

        /** The call has succeeded. */
        void deliver() {
            if (!emitted.isEmpty()) {
                emitted.forEach(e -> sessions.emit(e.session(), e.event()));
                emitted.clear();
            }
        }

        /** The call has failed. */
        void drop() {
            emitted.clear();
        }
    }

    /**
     * The state machine has failed and cannot be rolled back, because it has a structure of its own. The state no
     * longer follows from the log, so the replica must stop.
     */
    public static final class ApplyFailedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ApplyFailedException(String call, long index, Throwable cause) {
            super("the state machine failed in " + call + " at index " + index + ": " + cause, cause);
        }
    }

    /** Thrown in place of a reply: the command has changed nothing, and its result is this refusal. */
    static final class CommandRefused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final ErrorCode code;

        /** Both become part of the replicated state, so they must be the same on all replicas. */
        CommandRefused(ErrorCode code, String message) {
            super(message, null, false, false);
            this.code = code;
        }

        Bytes result() {
            return Bytes.utf8(code + " " + getMessage());
        }
    }
}
