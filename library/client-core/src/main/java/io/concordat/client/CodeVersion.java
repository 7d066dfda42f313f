package io.concordat.client;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.Abilities;
import java.util.ArrayList;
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

    static List<CodeVersion> allOf(Configuration configuration, Abilities node) {
        List<CodeVersion> all = new ArrayList<>();
        configuration
                .types()
                .forEach((type, version) -> all.add(
                        new CodeVersion(type, "", version, node.machines().getOrDefault(type, List.of()))));
        for (GroupDefinition group : configuration.groups()) {
            if (configuration.typeOf(group).isPresent()) {
                continue;
            }
            boolean machine = group.services().isEmpty();
            for (int i = 0; i < group.versions().size(); i++) {
                String service = machine ? "" : group.services().get(i);
                List<String> available = machine
                        ? node.machines().getOrDefault(group.name(), List.of())
                        : node.services().getOrDefault(service, List.of());
                all.add(new CodeVersion(group.name(), service, group.versions().get(i), available));
            }
        }
        return all;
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
