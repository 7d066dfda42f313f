package io.concordat.cli.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.node.Json;
import io.concordat.remote.ConcordatAdmin;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Activates the versions that a rolling upgrade has installed. */
@Command(
        name = "upgrade",
        description = {
            "Activate the newest engine revision, and the newest versions of services and state machines, that all"
                    + " voters have. Install the new build node by node first. Afterwards there is no way back.",
            ""
        },
        footer = {
            "",
            "Example:",
            "  concordat upgrade --cluster my",
            "",
            "Exit status: 0 active, also if nothing was newer, 3 a voter does not answer, 4 it may still take effect,"
                    + " 8 a node runs a release that cannot change."
        })
public final class UpgradeCommand implements Runnable {
    @Mixin
    private ChangeOptions options = new ChangeOptions();

    @Override
    public void run() {
        Configuration now = options.apply(ConcordatAdmin::upgrade);
        Map<String, Object> versions = new LinkedHashMap<>();
        for (GroupDefinition group : now.groups()) {
            for (int i = 0; i < group.versions().size(); i++) {
                String service =
                        group.services().isEmpty() ? "" : "/" + group.services().get(i);
                versions.put(group.name() + service, group.versions().get(i));
            }
        }
        options.output.result(
                Json.object("epoch", now.epoch(), "revision", now.revision(), "versions", versions),
                "epoch " + now.epoch() + " runs engine revision " + now.revision() + " and " + versions);
    }
}
