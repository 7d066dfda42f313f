package io.concordat.api.internal;

import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import java.util.Objects;

/**
 * What request ids and outboxes need from the engine during a call of their machine. The answers are equal on all
 * replicas, so they may decide a result.
 */
public interface EngineCall {
    /** For a context that a program has made itself, as in a unit test. */
    EngineCall NONE = new EngineCall() {
        @Override
        public long floor() {
            return 0;
        }

        @Override
        public long excessGrowth() {
            return 0;
        }

        @Override
        public void hide() {}

        @Override
        public void show() {}

        @Override
        public boolean reachesListeners() {
            return true;
        }
    };

    static EngineCall of(Object context) {
        if (context instanceof WrappedCall wrapper) {
            return of(wrapper.wrapped());
        }
        return context instanceof EngineCall call ? call : NONE;
    }

    /** For a part in {@code state} whose result would be wrong without the engine's answers. */
    static EngineCall of(Object context, KeyedState state) {
        EngineCall call = of(Objects.requireNonNull(context, "context"));
        if (call.equals(NONE)) {
            WatchedState.report(
                    state,
                    new Mistake(
                            "Request ids or an outbox got a Command or Expiry that the node did not make, so repeats"
                                    + " would reach listeners, and numbers of messages could repeat after a restore."
                                    + " Outside unit tests, pass the original context, and not a wrapper.",
                            Mistake.Kind.GRAVE));
        }
        return call;
    }

    /** A lost cluster, or a removed group of this name, may have used the numbers up to this one. */
    long floor();

    /**
     * Identifies the history that numbers messages now. Two histories that have begun from one state differ in it.
     * Empty before revision 11.
     */
    default Bytes history() {
        return Bytes.EMPTY;
    }

    /** How many bytes the command has added so far, if a limit of the state forbids that; otherwise 0. */
    long excessGrowth();

    /** Grows with each write that changes the keyed state. Only its growth within a call is equal on all replicas. */
    default long writes() {
        return 0;
    }

    /** As {@link WatchedState#misused}, whichever state the command uses. */
    default void misused(Mistake mistake) {}

    /** Whether the batch has no date, and a call that reads one is undone until there is. */
    default boolean awaitsDate() {
        return false;
    }

    /** Whether the group's state has reached its limit. */
    default boolean isFull() {
        return false;
    }

    /** Keeps the command or timer from listeners, unless it also calls {@link #show}. */
    void hide();

    /** The command has made a change that listeners must get, even if another part of it was a repeat. */
    void show();

    boolean reachesListeners();

    /** Makes a write that is no change for listeners. Unlike {@link #hide}, it hides nothing else of the call. */
    default void writeUnnoticed(Runnable write) {
        write.run();
    }
}
