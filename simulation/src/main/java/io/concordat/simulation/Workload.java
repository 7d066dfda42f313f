package io.concordat.simulation;

import io.concordat.api.Changes.Change;
import io.concordat.api.Codec;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedGroup;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.RegisterMachine.RegisterModel;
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

        /** A command and its reply in the report of a violation. */
        default String describe(Bytes command, Bytes reply) {
            return command + " -> " + reply;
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

    private record TypedModel<Q, R>(Codec.Pair<Q, R> codec, Check<Q, R> check) implements Model {
        @Override
        public Bytes reply(long position, Bytes command, Bytes replied) {
            check.reply(request(command), decoded(command, replied));
            return replied;
        }

        @Override
        public Bytes answer(long position, Bytes query, Bytes answered) {
            check.answer(request(query), decoded(query, answered));
            return answered;
        }

        @Override
        public String describe(Bytes command, Bytes reply) {
            try {
                return request(command) + " -> " + decoded(command, reply);
            } catch (AssertionError | RuntimeException unreadable) {
                return Model.super.describe(command, reply);
            }
        }

        private Q request(Bytes bytes) {
            try {
                return codec.requests().decode(bytes);
            } catch (MalformedException e) {
                throw new AssertionError("the codec cannot read its own request: " + e.getMessage(), e);
            }
        }

        private R decoded(Bytes request, Bytes reply) {
            try {
                return TypedGroup.reply(new Change(request, reply), codec);
            } catch (MalformedException e) {
                throw new AssertionError("the codec cannot read the reply: " + e.getMessage(), e);
            }
        }
    }
}
