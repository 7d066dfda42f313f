package io.concordat.simulation;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The registers of the simulator, each with one defect. */
final class FaultyRegisters {
    private static final int OFTEN = 20;
    private static final AtomicInteger MACHINES = new AtomicInteger();

    private FaultyRegisters() {}

    /** Changes the state of the machine itself. */
    private abstract static class Meddling extends FaultyMachine {
        private @Nullable KeyedState state;

        Meddling(StateMachine right) {
            super(right);
        }

        @Override
        public void open(KeyedState own) {
            state = own;
            super.open(own);
        }

        KeyedState state() {
            return Objects.requireNonNull(state);
        }
    }

    /** Repeats its first answer to each query. */
    static final class StaleRead extends FaultyMachine {
        private final TreeMap<Bytes, Bytes> answers = new TreeMap<>();

        StaleRead(StateMachine right) {
            super(right);
        }

        @Override
        public Bytes query(Query query) {
            return answers.computeIfAbsent(query.bytes(), bytes -> inner.query(query));
        }
    }

    /** Replies to some commands without storing their effect. */
    static final class LostUpdate extends Meddling {
        LostUpdate(StateMachine right) {
            super(right);
        }

        @Override
        public Bytes apply(Command command) {
            KeyedState kept = state();
            TreeMap<Bytes, Bytes> before = new TreeMap<>();
            kept.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> before.put(key, value) == null);
            Bytes reply = inner.apply(command);
            if (every(OFTEN, command)) {
                before.forEach(kept::put);
            }
            return reply;
        }
    }

    /** Executes some commands twice. */
    static final class DoubleApply extends FaultyMachine {
        DoubleApply(StateMachine right) {
            super(right);
        }

        @Override
        public Bytes apply(Command command) {
            Bytes reply = inner.apply(command);
            if (every(OFTEN, command)) {
                inner.apply(command);
            }
            return reply;
        }
    }

    /** Gives some commands the reply of the command before. */
    static final class ReplyOfAnother extends FaultyMachine {
        private Bytes last = Bytes.EMPTY;

        ReplyOfAnother(StateMachine right) {
            super(right);
        }

        @Override
        public Bytes apply(Command command) {
            Bytes other = last;
            last = inner.apply(command);
            return every(OFTEN, command) && !other.isEmpty() ? other : last;
        }
    }

    /** Stores something in the replicated state that is different on each replica. */
    static final class OwnOpinion extends Meddling {
        private final Bytes own = Bytes.utf8("" + MACHINES.incrementAndGet());

        OwnOpinion(StateMachine right) {
            super(right);
        }

        @Override
        public Bytes apply(Command command) {
            state().put(Bytes.utf8("seen by"), own);
            return inner.apply(command);
        }
    }

    /** Keeps its state outside of the snapshots. A replica that starts from a snapshot lacks it. */
    static final class OutsideTheState extends FaultyMachine {
        OutsideTheState(StateMachine right) {
            super(right);
        }

        @Override
        public void open(KeyedState own) {
            super.open(new MerkleState());
        }
    }
}
