package io.concordat.client.internal.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.NodeReport;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.CodeVersion;
import io.concordat.client.NodeVersions;
import java.util.ArrayList;
import java.util.List;

/** Reads the versions of code from the report of a node. */
final class ReportedVersions {
    private ReportedVersions() {}

    static NodeVersions of(String release, NodeReport report) {
        return new NodeVersions(
                report.node(),
                release,
                report.configuration().revision(),
                report.abilities().revision(),
                allOf(report.configuration(), report.abilities()));
    }

    /** A node that cannot change its configuration gives no report, and stays in the oldest revision. */
    static NodeVersions unchanging(int node, String release) {
        return new NodeVersions(node, release, Revisions.OLDEST, Revisions.OLDEST, List.of());
    }

    private static List<CodeVersion> allOf(Configuration configuration, Abilities node) {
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
}
