package io.concordat.machine.internal;

import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One of Concordat's own wrappers of a program's machine. Readers run without it, so it says what they need. */
public interface MachineWrapper {
    /** Gets what a reader has made of a query: its answer, or what it threw. */
    interface AnswerCheck {
        AnswerCheck NONE = (answer, thrown) -> {};

        void answered(@Nullable Bytes answer, @Nullable Throwable thrown);

        /** How much longer the query should seem to run. In the simulator, no time passes during a call. */
        default long extraNanos() {
            return 0;
        }
    }

    StateMachine wrapped();

    /** The machine that a reader opens in place of this one, which is new. */
    default StateMachine asReader() {
        return readerOf(wrapped());
    }

    /** The entries that the program's machine sees in these frozen views. */
    default View visible(View heap, @Nullable View store) {
        return visibleTo(wrapped(), heap, store);
    }

    /**
     * A reader is about to answer {@code query} from the present state. Only tests take an interest.
     *
     * @param executing asks the executing instance; valid until this method returns
     */
    default AnswerCheck handedToReader(Query query, Supplier<Bytes> executing) {
        return checkOf(wrapped(), query, executing);
    }

    /** The program's own machine. */
    static StateMachine innermost(StateMachine hosted) {
        return hosted instanceof MachineWrapper wrapper ? innermost(wrapper.wrapped()) : hosted;
    }

    static StateMachine readerOf(StateMachine hosted) {
        return hosted instanceof MachineWrapper wrapper ? wrapper.asReader() : hosted;
    }

    static AnswerCheck checkOf(StateMachine hosted, Query query, Supplier<Bytes> executing) {
        return hosted instanceof MachineWrapper wrapper ? wrapper.handedToReader(query, executing) : AnswerCheck.NONE;
    }

    static View visibleTo(StateMachine hosted, View heap, @Nullable View store) {
        return hosted instanceof MachineWrapper wrapper ? wrapper.visible(heap, store) : heap;
    }
}
