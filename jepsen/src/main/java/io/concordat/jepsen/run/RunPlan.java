package io.concordat.jepsen.run;

import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.nemesis.Nemeses;
import io.concordat.jepsen.nemesis.Nemeses.Selection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The parameters of a run.
 *
 * @param port the first of the ports that the nodes listen on
 * @param clients at most 32, because the checker handles 64 operations in flight
 * @param rate operations per second that all clients together try
 * @param time under faults; starting, healing and checking come on top
 * @param checkLimit how long the checker may take
 * @param distance conditions of every link between two sites, to the end of the run
 * @param settings keys of the cluster's configuration
 * @param directory for all files; new or empty
 */
public record RunPlan(
        String protocol,
        int nodes,
        int port,
        int clients,
        double rate,
        Duration time,
        Duration checkLimit,
        long seed,
        List<Selection> nemeses,
        LinkConditions distance,
        Map<String, String> settings,
        String classPath,
        Path directory) {
    static final int MAX_CLIENTS = 32;

    /** This plan; throws {@link IllegalArgumentException} when it is not possible. */
    public RunPlan checked() {
        if (nodes < 1 || clients < 1 || clients > MAX_CLIENTS || !(rate > 0) || time.isNegative()) {
            throw new IllegalArgumentException(
                    "a run has at least one node, 1 to " + MAX_CLIENTS + " clients and a rate above 0");
        }
        if (nodes < 4 && Nemeses.switchesProtocols(nemeses)) {
            throw new IllegalArgumentException("'protocol' switches to pbft, which needs four nodes, not " + nodes);
        }
        return this;
    }
}
