package io.concordat.simulation;

import io.concordat.api.Codec;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.diagnosis.Printable;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.machines.RegisterMachine;
import io.concordat.simulation.internal.machines.RegisterMachine.RegisterModel;
import io.concordat.simulation.internal.machines.TypedModel;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The state machine that the cluster runs, and the operations that clients send.
 *
 * @param machine makes a new state machine for each incarnation of a replica
 * @param command draws the bytes of a command
 * @param query draws the bytes of a query
 * @param model checks replies and answers; one for each seed
 */
public record Workload(Supplier<StateMachine> machine, Source command, Source query, Supplier<Model> model) {
    /** Draws bytes. They must depend on {@code random} alone. */
    public interface Source {
        Bytes next(RandomSource random);

        /** The source of one client's commands, which may remember the replies to them. */
        default Source forClient() {
            return this;
        }

        /** A command of that client has got its reply. */
        default void replied(Bytes command, Bytes reply) {}
    }

    /**
     * Chooses the commands of one simulated client, and sees its replies. A client may have several commands in flight,
     * and under faults some get no reply.
     *
     * @param <Q> commands and queries
     * @param <R> replies
     */
    public interface Client<Q, R> {
        /** It must depend only on {@code random} and on the replies so far. */
        Q next(RandomSource random);

        void replied(Q command, R reply);
    }

    /**
     * An independent implementation of what commands and queries mean. It is used by one thread. An assertion that
     * fails here is a violation.
     */
    public interface Model {
        /** Accepts everything: replicas are then only compared with each other. */
        Model NONE = new Model() {
            @Override
            public Bytes reply(long position, Bytes command, Bytes replied) {
                return replied;
            }

            @Override
            public Bytes answer(long position, Bytes query, Bytes answered) {
                return answered;
            }
        };

        /** Gets the next command of the committed order and the reply of a replica. Returns the correct reply. */
        Bytes reply(long position, Bytes command, Bytes replied);

        /** The correct answer to {@code query} in the state right after {@code position}. */
        Bytes answer(long position, Bytes query, Bytes answered);

        /** As {@link #reply}, which it calls by default, with the cluster time of the command. */
        default Bytes replyAt(long position, Bytes command, Bytes replied, long clusterNanos) {
            return reply(position, command, replied);
        }

        /**
         * As {@link #replyAt}, which it calls by default, with the {@linkplain Simulation#callers name} of the client
         * that has sent the command. It is empty for an unnamed client.
         */
        default Bytes replyToCaller(String caller, long position, Bytes command, Bytes replied, long clusterNanos) {
            return replyAt(position, command, replied, clusterNanos);
        }

        /** As {@link #answer}, which it calls by default, with the cluster time of the state that answered. */
        default Bytes answerAt(long position, Bytes query, Bytes answered, long clusterNanos) {
            return answer(position, query, answered);
        }

        /**
         * The next command or run of {@code expire} has this {@linkplain io.concordat.api.Command#date() date}. Called
         * before each of them, unless its batch has no date.
         */
        default void atDate(Instant date) {}

        /**
         * A timer's callback, or the machine's {@code expire}, has run. Called once for each run, in its order among
         * the commands.
         */
        default void timerRan(long clusterNanos) {}

        /** The following commands and timers run in this version of the machine: see {@link Simulation#upgradeTo}. */
        default void upgradedTo(String version) {}

        /** A command or a query in the report of a violation. */
        default String describeRequest(Bytes request) {
            return Printable.of(request);
        }

        /** A command or a query with its reply, in the report of a violation. */
        default String describe(Bytes command, Bytes reply) {
            return describeRequest(command) + " -> " + Printable.of(reply);
        }
    }

    /**
     * Checks the replies of a {@link io.concordat.api.TypedStateMachine} with assertions. It is used by one thread.
     *
     * @param <Q> commands and queries
     * @param <R> replies
     */
    @FunctionalInterface
    public interface Check<Q, R> {
        /** Gets the next command of the committed order, with its reply. */
        void reply(Q command, R reply);

        /** Gets a query with its answer. The state that answered may be older than the last command. */
        default void answer(Q query, R answer) {}

        /** As {@link #reply}, which it calls by default, with the cluster time of the command. */
        default void replyAt(Q command, R reply, long clusterNanos) {
            reply(command, reply);
        }

        /**
         * As {@link #replyAt}, which it calls by default, with the {@linkplain Simulation#callers name} of the client
         * that has sent the command. It is empty for an unnamed client.
         */
        default void replyToCaller(String caller, Q command, R reply, long clusterNanos) {
            replyAt(command, reply, clusterNanos);
        }

        /** As {@link #answer}, which it calls by default, with the cluster time of the state that answered. */
        default void answerAt(Q query, R answer, long clusterNanos) {
            answer(query, answer);
        }

        /**
         * The next command or run of {@code expire} has this {@linkplain io.concordat.api.Command#date() date}. Called
         * before each of them, unless its batch has no date.
         */
        default void atDate(Instant date) {}

        /**
         * A timer's callback, or the machine's {@code expire}, has run. Called once for each run, in its order among
         * the commands.
         */
        default void timerRan(long clusterNanos) {}

        /** The following commands and timers run in this version of the machine: see {@link Simulation#upgradeTo}. */
        default void upgradedTo(String version) {}
    }

    /** The simulator's own state machine. It uses everything that a state machine may use. */
    public static Workload registers() {
        return new Workload(
                RegisterMachine::new, RegisterMachine::randomCommand, RegisterMachine::randomQuery, RegisterModel::new);
    }

    /** A user's state machine without a model. */
    public static Workload of(Supplier<StateMachine> machine, Source command, Source query) {
        return new Workload(machine, command, query, () -> Model.NONE);
    }

    /**
     * A user's {@link io.concordat.api.TypedStateMachine}.
     *
     * @param command draws a command; it must depend on the random source alone
     * @param query draws a query
     * @param check makes a new check for each seed
     */
    public static <Q, R> Workload typed(
            Supplier<StateMachine> machine,
            Codec.Pair<Q, R> codec,
            Function<RandomSource, ? extends Q> command,
            Function<RandomSource, ? extends Q> query,
            Supplier<Check<Q, R>> check) {
        return new Workload(
                machine,
                random -> codec.requests().encode(command.apply(random)),
                random -> codec.requests().encode(query.apply(random)),
                () -> new TypedModel<>(codec, check.get()));
    }

    /**
     * As {@link #typed}, for commands that need what earlier ones have returned, such as an id or the token of a lease.
     *
     * @param client makes a new one for each client of each seed
     */
    public static <Q, R> Workload withClients(
            Supplier<StateMachine> machine,
            Codec.Pair<Q, R> codec,
            Supplier<Client<Q, R>> client,
            Function<RandomSource, ? extends Q> query,
            Supplier<Check<Q, R>> check) {
        return new Workload(
                machine,
                new RememberingSource<>(codec, client),
                random -> codec.requests().encode(query.apply(random)),
                () -> new TypedModel<>(codec, check.get()));
    }

    /** The commands of {@link Client}s. Thread-safe, unlike the sources that it makes. */
    private record RememberingSource<Q, R>(Codec.Pair<Q, R> codec, Supplier<Client<Q, R>> clients) implements Source {
        /** For a stranger, who remembers nothing. */
        @Override
        public Bytes next(RandomSource random) {
            return forClient().next(random);
        }

        @Override
        public Source forClient() {
            Client<Q, R> client = clients.get();
            TypedModel<Q, R> reader = new TypedModel<>(codec, (command, reply) -> {});
            return new Source() {
                @Override
                public Bytes next(RandomSource random) {
                    return codec.requests().encode(client.next(random));
                }

                @Override
                public void replied(Bytes command, Bytes reply) {
                    if (!reply.equals(TypedModel.UNREADABLE)) {
                        client.replied(reader.request(command), reader.decoded(command, reply));
                    }
                }
            };
        }
    }
}
