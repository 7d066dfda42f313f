package io.concordat.node.internal.directory;

import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigRefused;
import java.util.ArrayList;
import java.util.List;

/** The groups with which a cluster begins. */
public final class InitialGroups {
    private InitialGroups() {}

    /** Group 0 with {@code services}, and a group without services for each of the comma-separated {@code names}. */
    public static List<GroupEntry> of(List<String> services, String names) {
        List<GroupEntry> groups = new ArrayList<>(List.of(new GroupEntry(0, "main", services)));
        for (String name : names.isEmpty() ? new String[0] : names.split("\\s*,\\s*")) {
            if (!name.matches("[A-Za-z0-9._-]{1,64}")
                    || groups.stream().anyMatch(g -> g.name().equals(name))) {
                throw ConfigRefused.usage(
                        "'" + name + "' cannot be the name of a further group",
                        "names of letters, digits, . _ - that differ from each other and from main");
            }
            groups.add(new GroupEntry(groups.size(), name, List.of()));
        }
        return groups;
    }
}
