package io.concordat.net.internal.peer;

import io.concordat.config.internal.FaultModel;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The links between the voters, as one node sees them. A cluster manager stops any one member while all are ready.
 * Followers that reach their leader but not each other would be ready, and have no quorum once the leader has gone.
 *
 * @param reports for each peer that is connected to this node, the nodes to which that peer is connected
 */
public record Mesh(int self, Set<Integer> voters, FaultModel model, Map<Integer, Set<Integer>> reports) {
    /** With this node, if it votes. */
    public int connectedVoters() {
        return (int) voters.stream()
                .filter(node -> node == self || reports.containsKey(node))
                .count();
    }

    /**
     * The voters that run but are not connected to this node, if it needs them to outlast the loss of another voter.
     * A voter that is down does not count: it is not ready itself, and the others must remain so.
     */
    public List<Integer> missing() {
        if (!voters.contains(self) || connectedVoters() > model.quorum(voters.size())) {
            return List.of();
        }
        return voters.stream()
                .filter(node -> node != self && !reports.containsKey(node))
                .filter(node -> witnesses(node) >= model.oneCorrect(voters.size()))
                .sorted()
                .toList();
    }

    private long witnesses(int node) {
        return reports.entrySet().stream()
                .filter(report ->
                        voters.contains(report.getKey()) && report.getValue().contains(node))
                .count();
    }
}
