package io.concordat.client;

import io.concordat.api.Condition;
import java.util.List;

/**
 * What one node reports about one group. Under PBFT a single report proves nothing.
 *
 * @param error why the node has not answered; empty if it has
 * @param ready whether the member can serve requests
 * @param conditions why the member is not ready, and its {@linkplain Condition#isWarning warnings}
 * @param role as {@link io.concordat.api.GroupStatus#role}
 * @param epoch the epoch in which the member's group runs
 * @param term Raft's term, PBFT's view. Both begin again in each epoch
 * @param leader the node that this member follows; 0 for none
 * @param snapshotIndex the index of the newest snapshot; 0 for none
 */
public record MemberStatus(
        int node,
        String group,
        String error,
        boolean ready,
        List<Condition> conditions,
        String role,
        long epoch,
        long term,
        int leader,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex) {
    public MemberStatus {
        conditions = List.copyOf(conditions);
    }

    /** Whether the node has answered. If not, its numbers are 0 and its role is empty. */
    public boolean reachable() {
        return error.isEmpty();
    }

    @Override
    public String toString() {
        String state =
                role + ", term " + term + ", applied " + appliedIndex + (ready ? "" : ", not ready " + conditions);
        return "node " + node + " in " + group + ": " + (reachable() ? state : error);
    }
}
