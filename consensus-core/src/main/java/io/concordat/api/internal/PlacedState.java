package io.concordat.api.internal;

/** Keyed state that is a scope or a wrapper of another one. */
public interface PlacedState {
    StatePlace place();
}
