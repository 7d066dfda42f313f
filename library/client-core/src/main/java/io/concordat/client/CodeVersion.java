package io.concordat.client;

import java.util.List;

/**
 * The versions of one service or state machine of a group, at one node.
 *
 * @param group its name; or that of a type, which stands for all its groups
 * @param service empty for a program's state machine
 * @param active the version that executes commands
 * @param available the versions that the node has, oldest first
 */
public record CodeVersion(String group, String service, String active, List<String> available) {
    public CodeVersion {
        available = List.copyOf(available);
    }

    /** Such as {@code main/counter} for a service, and {@code ledger} for a state machine. */
    public String name() {
        return service.isEmpty() ? group : group + "/" + service;
    }

    /** The available versions after the active one, oldest first. */
    public List<String> newer() {
        return available.subList(available.indexOf(active) + 1, available.size());
    }
}
