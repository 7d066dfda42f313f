package io.concordat.cli.change;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.cli.Output;
import io.concordat.cli.internal.PlainText;
import io.concordat.client.ClientException;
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
        Configuration now = options.apply(UpgradeCommand::upgrade);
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

    private static Configuration upgrade(ConcordatAdmin admin) {
        Configuration now = admin.upgrade();
        try {
            admin.heldBack().forEach(reason -> Output.say("note: " + PlainText.line(reason)));
        } catch (ClientException e) {
            // The upgrade is in force, so the command must not fail.
            Output.say("note: it is unknown whether some voters have newer versions: "
                    + PlainText.line(String.valueOf(e.getMessage())));
        }
        return now;
    }
}
