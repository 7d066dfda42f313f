package io.concordat.engine.internal.state.store;

/** How many frozen views of a store are open, and for how long the oldest has kept replaced data on the disk. */
public record ViewUse(int open, long oldestNanos) {
    public static final ViewUse NONE = new ViewUse(0, 0);
}
