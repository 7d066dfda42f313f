package io.concordat.simulation.internal.cpu;

/**
 * The load of a busy seed.
 *
 * @param largeShare of the commands; these are padded to many kilobytes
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

    /**
     * How much slower than the others one machine may become in a mild seed. The load takes half of a machine, and
     * groups share no batches. So a PBFT primary of several groups that is more than twice as slow cannot order the
     * load, and rightly loses its view.
     */
    public int mildSlowdown(boolean primary) {
        return primary && groups > 1 ? 2 : MILD_SLOWDOWN;
    }
}
