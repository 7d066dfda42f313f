package io.concordat.client;

import io.concordat.change.ClusterMember;

/**
 * How far one member is, by its own report.
 *
 * @param member its number, role, key and address in the agreed configuration
 * @param epoch the one it runs in; -1 if it has not answered
 * @param lag the batches that it has not executed yet, over all groups; -1 if it has not answered
 * @param problem why it has not answered or is not ready for a change; empty if it is ready
 */
public record MemberProgress(ClusterMember member, long epoch, long lag, String problem) {
    public boolean reachable() {
        return epoch >= 0;
    }
}
