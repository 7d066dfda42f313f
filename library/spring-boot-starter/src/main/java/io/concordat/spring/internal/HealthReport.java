package io.concordat.spring.internal;

import io.concordat.api.Condition;
import io.concordat.api.Node;
import io.concordat.client.MemberStatus;
import io.concordat.remote.ClusterStatus;
import io.concordat.remote.ConcordatClient;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The health of a member or of a client's cluster, free of the types that differ between Spring Boot 3 and 4. */
record HealthReport(String status, Map<String, Object> details) {
    private static final Set<String> NEEDS_OPERATOR =
            Set.of(Condition.FAILED, Condition.CLOSED, Condition.STATES_DIFFER, Condition.STALLED);

    /** The members of this application if it has any, else the clusters of its clients. */
    static HealthReport of(List<Node> nodes, List<ConcordatClient> clients) {
        return nodes.isEmpty() ? ofClients(clients) : ofMembers(nodes);
    }

    private static HealthReport ofMembers(List<Node> nodes) {
        List<Condition> conditions =
                nodes.stream().flatMap(node -> node.conditions().stream()).toList();
        String status = conditions.stream().allMatch(Condition::isWarning) ? "UP" : "OUT_OF_SERVICE";
        if (conditions.stream().map(Condition::code).anyMatch(NEEDS_OPERATOR::contains)) {
            status = "DOWN";
        }
        return new HealthReport(
                status,
                Map.of(
                        "nodes",
                        nodes.stream()
                                .filter(HealthReport::hasNumber)
                                .map(Node::id)
                                .toList(),
                        "conditions",
                        conditions.stream().map(Condition::toString).toList()));
    }

    /** The application's own node may still wait for its peers. */
    private static boolean hasNumber(Node node) {
        return node.conditions().stream().map(Condition::code).noneMatch(Condition.FORMING::equals);
    }

    private static HealthReport ofClients(List<ConcordatClient> clients) {
        List<ClusterStatus> clusters = clients.stream()
                .map(client -> client.status(ClientMetrics.STATUS_TIMEOUT).join())
                .toList();
        List<String> members = clusters.stream()
                .flatMap(cluster -> cluster.members().stream())
                .map(MemberStatus::toString)
                .toList();
        return new HealthReport(
                clusters.stream().allMatch(ClusterStatus::available) ? "UP" : "DOWN", Map.of("members", members));
    }
}
