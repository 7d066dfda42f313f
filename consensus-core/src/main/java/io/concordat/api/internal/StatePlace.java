package io.concordat.api.internal;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;

/** Where a keyed state keeps its entries. Two objects with equal places have the same entries. */
public record StatePlace(View root, Bytes prefix) {
    /** The place of a program's own wrapper is unknown, so it counts as a root. */
    public static StatePlace of(View state) {
        return state instanceof PlacedState placed ? placed.place() : new StatePlace(state, Bytes.EMPTY);
    }

    StatePlace scoped(Bytes scope) {
        return new StatePlace(root, Bytes.concat(prefix, scope));
    }
}
