package io.concordat.simulation.internal.plan;

/** Which seeds have the fault {@code stop}, an orderly stop of nodes. */
public enum Stops {
    NEVER,
    IN_SOME_SEEDS,
    ALWAYS;

    public static final String WORD = "stop";
}
