package io.concordat.api;

/**
 * A group as one of its members sees it at this moment.
 *
 * @param role the role of this member: leader, follower, candidate, learner; under PBFT primary, backup; or recovery
 *     after a state loss, failed when the node must be closed, closed, or unavailable while it has a leader and another
 *     {@link Condition} holds
 * @param term the epoch in the upper 32 bits, and Raft's term or PBFT's view in the lower ones. Those begin at 0 in
 *     each epoch, and the log shows them alone. The whole number grows until the cluster is restored
 * @param leader the node that leads, 0 if this member has no leader or no contact with a quorum
 * @param commitIndex the last batch that is committed, according to this member
 * @param appliedIndex the last batch that it has executed
 */
public record GroupStatus(String role, long term, int leader, long commitIndex, long appliedIndex) {
    /**
     * Whether this member is able to serve the group. {@link Node#conditions} has the reasons if it is not. Its own
     * state may still be seconds old, even at the leader: see {@link Node#whileLeading}.
     */
    public boolean ready() {
        return switch (role) {
            case "recovery", "unavailable", "failed", "closed" -> false;
            default -> leader != 0;
        };
    }

    /** Committed batches that this member has still to execute. */
    public long lag() {
        return Math.max(0, commitIndex - appliedIndex);
    }
}
