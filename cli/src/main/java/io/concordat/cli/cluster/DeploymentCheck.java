package io.concordat.cli.cluster;

import io.concordat.change.Configuration;
import io.concordat.cli.internal.Output;
import io.concordat.node.internal.jars.MachineDeployment;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** Checks new machines before they replace those of a node or a cluster. */
final class DeploymentCheck {
    @Option(
            names = "--same-version",
            description = "Accept changed classes although no machine has a new version. With it, you confirm that"
                    + " every command and timer gives the same result as before.")
    private boolean sameVersion;

    /** Refuses machines that the cluster of {@code directory} could not run, and reports groups that it lacks. */
    void run(MachineDeployment deployment, Path directory) {
        Configuration known = deployment.requireFit(directory);
        if (!sameVersion) {
            deployment.requireNewVersionForChanges(directory, known);
        }
        for (String group : deployment.groups()) {
            if (known.group(group).isEmpty()) {
                Output.say("note: the cluster has no group " + group + " yet. When every member runs with this machine,"
                        + " add it to the list of `concordat config set groups LIST`.");
            }
        }
    }
}
