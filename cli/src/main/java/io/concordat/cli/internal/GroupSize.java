package io.concordat.cli.internal;

import io.concordat.config.internal.FaultModel;
import io.concordat.remote.internal.Protocols;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * {@code --protocol} and {@code --nodes}, mixed into the commands that make a cluster; and how many nodes a protocol
 * needs to tolerate failures.
 */
public final class GroupSize {
    @Option(
            names = "--protocol",
            converter = ProtocolName.class,
            paramLabel = "NAME",
            description = "The protocol: raft (default) or pbft.")
    public String protocol = "raft";

    @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes (default 3 for raft, 4 for pbft).")
    public @Nullable Integer nodes;

    public int nodes() {
        return nodes != null ? nodes : smallest(protocol);
    }

    /** The smallest cluster that tolerates one faulty node: the default where no number is given. */
    public static int smallest(String protocol) {
        return smallest(protocol, 1);
    }

    /** The smallest that tolerates {@code faults} faulty nodes: 2f+1 when nodes only crash, 3f+1 in PBFT. */
    private static int smallest(String protocol, int faults) {
        int nodes = 1;
        while (faults(protocol, nodes) < faults) {
            nodes++;
        }
        return nodes;
    }

    private static int faults(String protocol, int nodes) {
        boolean byzantine = Protocols.names().contains(protocol)
                && Protocols.named(protocol).replies().everyMember();
        return FaultModel.of(byzantine).tolerated(nodes);
    }

    /** Advice for a user who asks for more nodes than make a difference; empty when each of them does. */
    public static String advice(String protocol, int nodes) {
        int faults = faults(protocol, nodes);
        int enough = smallest(protocol, faults);
        return nodes == enough
                ? ""
                : nodes + " nodes tolerate as many failures as " + enough + ", which is " + faults + "; "
                        + smallest(protocol, faults + 1) + " nodes tolerate " + (faults + 1);
    }
}
