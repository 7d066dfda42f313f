package io.concordat.simulation.internal.plan;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** Everything that can go wrong, by the names that the command line uses. */
public enum FaultKind {
    /** A process is killed between two events. */
    CRASH,
    /** A process is killed between any two effects, also within one event. */
    CRASH_MID_STEP,
    POWERCUT,
    /** As {@link #CRASH_MID_STEP}, and the machine loses its power too. */
    POWERCUT_MID_STEP,
    POWERCUT_ALL,
    RESTART_STORM,
    /** A process is frozen. Later it continues with everything that has arrived meanwhile. */
    PAUSE,
    /** All replicas are frozen at the same time. Their clocks run on. */
    PAUSE_ALL,
    /** All timers of a process expire late, as in a container that gets little processor time. */
    LATE_TIMERS,
    CLOCK_JUMP,
    CLOCK_DRIFT,
    /** NTP slews both clocks of some members and clients as fast as chrony does, in either direction. */
    CLOCK_SLEW,
    /** As {@link #PAUSE}, but the monotonic clock and the timers stand still, while the wall clock runs on. */
    SUSPEND,
    /** An operator transfers the leadership. */
    HANDOVER,
    /**
     * An operator changes limits that decide what commands do, and installs another version of the state machine, on
     * all nodes, as the documentation says.
     */
    UPGRADE,
    DROP,
    DUPLICATE,
    REORDER,
    DELAY,
    SLOW_LINK,
    PARTITION,
    /** Every node reaches only its neighbours in a ring (of three nodes: in a line). */
    RING,
    /** Two halves of the cluster that only one node can both reach. */
    BRIDGE,
    ONE_WAY,
    RESET,
    CORRUPT_FRAME,
    SLOW_DISK,
    STALLED_DISK,
    FULL_DISK,
    /** Only the reserve of a disk is left: the node must continue without writes until there is room again. */
    LOW_DISK,
    FAILED_SYNC,
    /** A bit flips on a disk: in a watermark slot, in the last record of the log, or in its middle. */
    BIT_FLIP,
    /** A bit flips in the middle of the log of a running process. It is found by a read or by the next start. */
    BIT_FLIP_LIVE,
    /** The log file loses a few synced records at its end. */
    TORN_TAIL,
    WIPE,
    /** The whole disk is replaced by an older copy of itself. */
    ROLLBACK,
    CLIENT_CRASH,
    CLIENT_PAUSE,
    /** As {@link #SUSPEND}, for a client. */
    CLIENT_SUSPEND,
    /** A client sends as much as it can, in many sessions at once. */
    CLIENT_FLOOD,
    /** A client continues to send and does not read the replies. */
    SLOW_READER;

    public static final Set<FaultKind> ALL = Collections.unmodifiableSet(EnumSet.allOf(FaultKind.class));

    private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');

    public String word() {
        return word;
    }
}
