package io.concordat.cli.cluster;

import io.concordat.api.internal.StatusConditions;
import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.internal.StatePoint;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.config.internal.FaultModel;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of all nodes, with their state hashes at one common index. Nodes apply entries at their own pace. So all
 * are asked for their hash at the highest index seen, and while that index grows under load, at one so far ahead that
 * all can still reach it.
 */
public record ClusterStatus(TreeMap<Integer, Answer> answers) {
    private static final Duration COMMON_INDEX_WAIT = Duration.ofSeconds(1);
    /** How far ahead of a growing log the common index is. */
    private static final double LEAD_SECONDS = 0.06;
    /** How long nodes wait for the common index if the log stops growing. */
    private static final Duration ONE_WAIT = Duration.ofMillis(300);

    /** A node's answer, or why there is none. */
    public record Answer(@Nullable StatusReply status, String error) {}

    public static ClusterStatus ask(ClusterConnection connection, Duration timeout) {
        ClientCore client = connection.client();
        ClusterStatus now =
                new ClusterStatus(new TreeMap<>()).again(client, client.allMembers(), 0, Duration.ZERO, timeout);
        long deadline = System.nanoTime() + COMMON_INDEX_WAIT.toNanos();
        double perSecond = 0;
        while (!now.agreesOnIndex() && System.nanoTime() < deadline) {
            long before = now.highestApplied();
            long asked = System.nanoTime();
            long index = before + (perSecond > 0 ? 1 + (long) (perSecond * LEAD_SECONDS) : 0);
            Duration wait = Duration.ofNanos(Math.min(Math.max(1, deadline - asked), ONE_WAIT.toNanos()));
            List<Integer> reachable =
                    now.reachableNodes().map(StatusReply::getNode).toList();
            now = now.again(client, reachable, index, wait, timeout);
            perSecond = (now.highestApplied() - before) * 1e9 / (System.nanoTime() - asked);
        }
        return now;
    }

    /** Cheap for the nodes, and answered also while a state machine is blocked. */
    static ClusterStatus withoutHashes(ClientCore client, List<Integer> nodes, Duration timeout) {
        return new ClusterStatus(new TreeMap<>()).again(client, nodes, Long.MAX_VALUE, Duration.ZERO, timeout);
    }

    /** Asks {@code nodes} once more, and keeps the last answers of the others. */
    private ClusterStatus again(ClientCore client, List<Integer> nodes, long index, Duration wait, Duration timeout) {
        TreeMap<Integer, CompletableFuture<StatusReply>> asked = new TreeMap<>();
        nodes.forEach(n -> asked.put(n, client.status(n, index, wait, timeout)));
        TreeMap<Integer, Answer> all = new TreeMap<>(answers);
        asked.forEach((node, future) -> {
            try {
                all.put(node, new Answer(ClientOptions.await(future, timeout), ""));
            } catch (CommandFailed e) {
                all.put(node, new Answer(null, String.valueOf(e.getMessage())));
            }
        });
        return new ClusterStatus(all);
    }

    static String stateHash(StatusReply status) {
        return Bytes.wrap(status.getStateHash().toByteArray()).toHex();
    }

    public long reachable() {
        return reachableNodes().count();
    }

    /** The codes of the conditions of each node that has answered. */
    Map<Integer, Set<String>> conditions() {
        Map<Integer, Set<String>> all = new TreeMap<>();
        answers.forEach((node, answer) -> {
            StatusReply status = answer.status();
            if (status != null) {
                all.put(node, StatusConditions.againstItsVote(status));
            }
        });
        return all;
    }

    Stream<StatusReply> reachableNodes() {
        return answers.values().stream().map(Answer::status).filter(Objects::nonNull);
    }

    /** What an operator has to do when replicas have different states at one index; null if none are known. */
    public @Nullable String divergence() {
        Map<StatePoint, TreeMap<String, List<Integer>>> states = new LinkedHashMap<>();
        reachableNodes().filter(status -> !status.getStateHash().isEmpty()).forEach(status -> states.computeIfAbsent(
                        StatePoint.of(status), point -> new TreeMap<>())
                .computeIfAbsent(stateHash(status), h -> new ArrayList<>())
                .add(status.getNode()));
        return states.entrySet().stream()
                .filter(e -> e.getValue().size() > 1)
                .map(e -> "replicas have different states at index "
                        + e.getKey().index() + ": nodes " + e.getValue().values() + ". "
                        + advice(e.getValue().values()))
                .findFirst()
                .orElse(null);
    }

    private String advice(Collection<List<Integer>> equal) {
        return equal.stream().anyMatch(nodes -> nodes.size() >= FaultModel.CRASH.quorum(answers.size()))
                ? "A node that differs from a quorum repairs itself: keep its"
                        + " data directory, and find the cause. See \"Differing states\" in"
                        + " docs/use/machine-failures.md"
                : "No state has a majority, so the state machine or its codec is probably not deterministic."
                        + " Correct that first, and keep all data directories";
    }

    private boolean agreesOnIndex() {
        return reachableNodes()
                        .map(s -> s.getStateHash().isEmpty() ? new StatePoint(-1, s.getNode()) : StatePoint.of(s))
                        .distinct()
                        .count()
                <= 1;
    }

    private long highestApplied() {
        return reachableNodes().mapToLong(StatusReply::getAppliedIndex).max().orElse(0);
    }
}
