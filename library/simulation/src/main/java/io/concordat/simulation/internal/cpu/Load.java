package io.concordat.simulation.internal.cpu;

/**
 * The load of a busy seed.
 *
 * @param largeShare the share of the commands that are padded to many kilobytes
 * @param mild whether the only faults are those of the CPUs, at most {@link #MILD_SLOWDOWN} times slower
 */
public record Load(int groups, double largeShare, boolean mild) {
    public static final int MILD_SLOWDOWN = 8;

    /**
     * How much slower than a server the machines of a busy seed are. Filling the cores of servers would take that many
     * more events. Large commands and batches are smaller by this factor too, so they take their usual time.
     */
    public static final int SCALE = 16;

    /** Each has one session, in one group. No seed has more groups. */
    public static final int CLIENTS = 8;
}
