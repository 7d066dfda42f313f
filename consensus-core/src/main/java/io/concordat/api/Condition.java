package io.concordat.api;

import java.util.Set;

/**
 * A reason why a member is not ready to serve a group, or a {@linkplain #isWarning warning} for its operator.
 *
 * @param code one of the constants of this class; later versions may add codes
 * @param message the details, for an operator
 */
public record Condition(String group, String code, String message) {
    /** The member has no leader, or no contact with enough members. */
    public static final String NO_QUORUM = "no-quorum";
    /**
     * The member serves, but has no connection to a voter that runs, and would have no quorum if one more voter
     * stopped. It concerns all groups, and is reported for {@code main}.
     */
    public static final String MISSING_LINK = "missing-link";
    /** The member has still to execute batches that the group has committed. */
    public static final String BEHIND = "behind";
    /** The member recovers from a state loss. */
    public static final String RECOVERY = "recovery";
    /**
     * The cluster is in a later epoch, and the member fetches the state at its beginning. Or it is a learner that is
     * about to make itself a voter.
     */
    public static final String JOINING = "joining";

    /** The node is no member any more, and may be stopped. */
    public static final String REMOVED = "removed";

    /** Free space is below {@code disk.reserve}. */
    public static final String DISK_FULL = "disk-full";
    /** Members have different states at one index. */
    public static final String STATES_DIFFER = "states-differ";
    /** The state differs from that of a quorum. The member answers no client until it has replaced the state. */
    public static final String REPAIRING = "repairing";
    /** The group orders no commands, because it has not agreed on a checkpoint. The message names the cure. */
    public static final String STALLED = "stalled";
    /** A call into the state machine does not return. */
    public static final String MACHINE_BLOCKED = "machine-blocked";
    /** Storage, the state machine or an invariant has failed. The node must be closed. */
    public static final String FAILED = "failed";
    /** The node is stopping or has stopped. */
    public static final String CLOSED = "closed";
    /** The node waits for its peers, to form a cluster or to join one. */
    public static final String FORMING = "forming";

    /**
     * A warning: the durable store has checkpoints that another data directory has written, so this one may be an
     * older copy. The member keeps them until an operator gives them up. Until then, or until the other members have
     * confirmed its log, it also reports {@link #RECOVERY}.
     */
    public static final String OTHER_LOG = "other-log";

    /**
     * A warning: the member has refused its vote because of {@code pbft.date-tolerance}, and has not agreed with the
     * date of a decided batch since.
     */
    public static final String DATE_REFUSED = "date-refused";

    /**
     * A warning: no majority of the voters has clocks that agree, so the cluster's date may be wrong. It concerns all
     * groups, and is reported for {@code main}.
     */
    public static final String CLOCKS_DIFFER = "clocks-differ";

    /** A warning: an {@link Index} cannot be completed, and so cannot be read. The message names the row. */
    public static final String INDEX_FAILED = "index-failed";

    /** A warning: the callback of {@link Timers} throws, and is repeated. The message names a key. */
    public static final String TIMER_FAILED = "timer-failed";

    private static final Set<String> WARNINGS =
            Set.of(OTHER_LOG, DATE_REFUSED, CLOCKS_DIFFER, INDEX_FAILED, TIMER_FAILED);

    /** Whether the member is ready despite this condition. An operator should still act. */
    public boolean isWarning() {
        return WARNINGS.contains(code);
    }

    @Override
    public String toString() {
        return "group " + group + ": " + code + ": " + message;
    }
}
