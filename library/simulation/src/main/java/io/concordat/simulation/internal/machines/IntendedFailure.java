package io.concordat.simulation.internal.machines;

/** The only exception of a state machine that is no violation: the command has asked for it. */
public final class IntendedFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    IntendedFailure() {
        super("this command fails after it has written", null, false, false);
    }
}
