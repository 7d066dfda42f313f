package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import org.jspecify.annotations.Nullable;

/** Keyed state whose host checks the codecs of its typed maps against the version of their machine. */
public interface WatchedState {
    void mapOpened(String name, Codec<?> keys, Codec<?> values);

    /** A part is about to give a wrong result. Throws where the running call may fail, and otherwise warns. */
    void misused(Mistake mistake);

    static void report(KeyedState state, Mistake mistake) {
        if (state instanceof WatchedState watched) {
            watched.misused(mistake);
        } else {
            mistake.logOnce();
        }
    }

    /** The schema of the running machine to which this state belongs; null on a reader's or a tool's state. */
    default @Nullable Schema schema() {
        return null;
    }

    /** The version of the machine or mounted service to which this state belongs; null where {@link #schema} is. */
    default @Nullable String machineVersion() {
        Schema schema = schema();
        return schema == null ? null : schema.version().get();
    }

    /** This state for a mounted service, which has a version of its own. */
    KeyedState ownedBy(StateMachine service);

    /** All keys of this scope belong to one map, or to a part of another {@code kind}, whose size is a metric. */
    default void named(String kind, String name) {}

    static KeyedState withName(KeyedState scope, String kind, String name) {
        if (scope instanceof WatchedState watched) {
            watched.named(kind, name);
        }
        return scope;
    }

    static KeyedState of(StateMachine service, KeyedState state) {
        return state instanceof WatchedState watched ? watched.ownedBy(service) : state;
    }
}
