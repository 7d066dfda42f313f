package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;

/** Keyed state whose host checks the codecs of its typed maps against the version of their machine. */
public interface WatchedState {
    enum TimerUse {
        SET,
        ASKED
    }

    void mapOpened(String name, Codec<?> keys, Codec<?> values);

    /** A map is about to give a wrong result. Throws where the running call may fail, and otherwise warns. */
    void misused(String mistake);

    /** One of the timers {@code name} was set, or they were asked for their next deadline. */
    default void timersUsed(String name, TimerUse use) {}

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
