package io.concordat.api;

/**
 * A group as one of its members sees it at this moment.
 *
 * @param role of this member: leader, follower, candidate, learner; under PBFT primary, backup; or recovery,
 *     or failed when the node must be closed
 * @param term Raft's term, PBFT's view
 * @param leader the node that leads, 0 if this member has no leader
 * @param commitIndex the last batch that is committed, according to this member
 * @param appliedIndex the last batch that it has executed
 */
public record GroupStatus(String role, long term, int leader, long commitIndex, long appliedIndex) {
    /** Whether this member can answer: it has a leader and is not recovering from a state loss. */
    public boolean ready() {
        return leader != 0 && !role.equals("recovery");
    }

    /** Committed batches that this member has still to execute. */
    public long lag() {
        return Math.max(0, commitIndex - appliedIndex);
    }
}
