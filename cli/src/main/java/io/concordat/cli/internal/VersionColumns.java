package io.concordat.cli.internal;

import io.concordat.client.ClusterChanges;
import io.concordat.client.CodeVersion;
import io.concordat.client.NodeVersions;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.node.internal.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The columns of {@code status} and {@code member ls} that show which code a node runs and could run. */
public final class VersionColumns {
    private final Map<Integer, NodeVersions> nodes = new TreeMap<>();

    private VersionColumns() {}

    /** {@code client} is one of group 0. A node that does not answer in time gets no columns. */
    public static VersionColumns ask(ClientCore client, Collection<Integer> reachable, Duration timeout) {
        ClusterChanges changes = ChangeRequests.through(client);
        List<CompletableFuture<NodeVersions>> asked =
                reachable.stream().map(node -> changes.versions(node, timeout)).toList();
        VersionColumns columns = new VersionColumns();
        for (CompletableFuture<NodeVersions> answer : asked) {
            try {
                NodeVersions versions = ClientOptions.await(answer, timeout);
                columns.nodes.put(versions.node(), versions);
            } catch (CommandFailed e) {
                // The rest of its row is still worth showing.
            }
        }
        return columns;
    }

    /**
     * The rows with the columns of all groups added. In a pipe the text has no head, so scripts count columns: there
     * the new ones follow all that any row has.
     */
    public List<Map<String, Object>> addedTo(List<Map<String, Object>> rows, boolean json) {
        List<Map<String, Object>> wider = new ArrayList<>();
        for (Map<String, Object> row : rows) {
            Map<String, Object> all = new LinkedHashMap<>(row);
            if (!json) {
                rows.forEach(other -> other.keySet().forEach(column -> all.put(column, row.getOrDefault(column, ""))));
            }
            all.putAll(of((Integer) Objects.requireNonNull(row.get("node")), group -> true));
            wider.add(all);
        }
        return wider;
    }

    /** With the services and state machines of the groups whose names {@code shown} accepts. */
    public Map<String, Object> of(int node, Predicate<String> shown) {
        NodeVersions versions = nodes.get(node);
        if (versions == null) {
            return Map.of();
        }
        Map<String, Object> columns = Json.object("release", versions.release(), "revision", versions.revision());
        columns.put("newestRevision", versions.newestRevision());
        if (!versions.code().isEmpty()) {
            Map<String, Object> active = new LinkedHashMap<>();
            Map<String, Object> newer = new LinkedHashMap<>();
            for (CodeVersion code : versions.code()) {
                if (shown.test(code.group())) {
                    active.put(code.name(), code.active());
                    if (!code.newer().isEmpty()) {
                        newer.put(code.name(), code.newer());
                    }
                }
            }
            columns.put("versions", active);
            columns.put("newerVersions", newer);
        }
        return columns;
    }
}
