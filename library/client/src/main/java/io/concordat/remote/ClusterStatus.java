package io.concordat.remote;

import io.concordat.client.MemberStatus;
import java.util.List;

/** What all nodes report about all groups. Immutable. */
public final class ClusterStatus {
    private final List<MemberStatus> members;
    private final int quorum;

    ClusterStatus(List<MemberStatus> members, int quorum) {
        this.members = List.copyOf(members);
        this.quorum = quorum;
    }

    /** One entry for each group and node, also for nodes that have not answered. */
    public List<MemberStatus> members() {
        return members;
    }

    /** Throws {@link IllegalArgumentException} with the names of all groups if there is no such group. */
    public List<MemberStatus> members(String group) {
        List<MemberStatus> found =
                members.stream().filter(member -> member.group().equals(group)).toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no group '" + group + "'; there are " + groups());
        }
        return found;
    }

    public List<String> groups() {
        return members.stream().map(MemberStatus::group).distinct().toList();
    }

    /** The leader or primary of {@code group}, if it is ready and a quorum of ready members follows it; else 0. */
    public int leader(String group) {
        List<MemberStatus> ready =
                members(group).stream().filter(MemberStatus::ready).toList();
        for (MemberStatus candidate : ready) {
            int node = candidate.node();
            if (candidate.leader() == node
                    && ready.stream().filter(member -> member.leader() == node).count() >= quorum) {
                return node;
            }
        }
        return 0;
    }

    /** Whether every group has a {@link #leader}, so that it accepts commands. */
    public boolean available() {
        return groups().stream().allMatch(group -> leader(group) != 0);
    }

    @Override
    public String toString() {
        return (available() ? "available " : "not available ") + members;
    }
}
