package io.concordat.cli.command;

import io.concordat.bytes.Bytes;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.Output;
import io.concordat.cli.ResultCommand.ClientCommand;
import io.concordat.client.Proofs;
import io.concordat.error.ErrorCode;
import io.concordat.node.Json;
import io.concordat.remote.ClusterConnection;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What every node reports. */
@Command(
        name = "status",
        description = "One line per node: role, term, indexes, state hash, metrics.",
        footer = {
            "",
            "Examples:",
            "  concordat status --cluster my",
            "  concordat status --watch",
            "  concordat status -o json"
        })
public final class StatusCommand extends ClientCommand {
    private static final Duration PROOF_WAIT = Duration.ofSeconds(1);
    private static final long WATCH_NANOS = Duration.ofSeconds(1).toNanos();

    @Option(names = "--watch", description = "Again every second, until interrupted.")
    private boolean watch;

    @Override
    public Integer call() {
        try (ClusterConnection connection = target.connect()) {
            while (true) {
                ClusterStatus status = ClusterStatus.ask(connection, target.timeout());
                Map<Integer, Integer> evidence = evidence(connection, status);
                List<Map<String, Object>> rows = new ArrayList<>();
                status.answers().forEach((node, answer) -> rows.add(row(node, answer, evidence.get(node))));
                output.named(rows);
                String divergence = status.divergence();
                if (divergence != null) {
                    throw new CommandFailed(ErrorCode.VERIFICATION_FAILED, divergence, "");
                }
                if (!watch) {
                    return status.reachable() > 0 ? 0 : ErrorCode.NO_QUORUM.exit();
                }
                LockSupport.parkNanos(WATCH_NANOS);
                if (Thread.interrupted()) {
                    return 0;
                }
            }
        }
    }

    /** How many pieces of evidence each node that answers keeps. */
    private static Map<Integer, Integer> evidence(ClusterConnection connection, ClusterStatus status) {
        Map<Integer, CompletableFuture<List<Bytes>>> asked = new TreeMap<>();
        status.answers().forEach((node, answer) -> {
            if (answer.status() != null) {
                asked.put(node, Proofs.through(connection.client()).evidence(node, PROOF_WAIT));
            }
        });
        Map<Integer, Integer> found = new TreeMap<>();
        asked.forEach((node, future) -> {
            try {
                found.put(node, ClientOptions.await(future, PROOF_WAIT).size());
            } catch (CommandFailed e) {
                Output.say("node " + node + " did not return its evidence: " + e.getMessage());
            }
        });
        return found;
    }

    private static Map<String, Object> row(int node, ClusterStatus.Answer answer, @Nullable Integer evidence) {
        StatusReply status = answer.status();
        if (status == null) {
            return Json.object("node", node, "reachable", false, "error", answer.error());
        }
        Map<String, Object> row = Json.object("node", node, "reachable", true);
        row.put("group", status.getGroup());
        row.put("protocol", status.getProtocol());
        row.put("role", status.getRole());
        row.put(status.getProtocol().equals("pbft") ? "view" : "term", status.getTerm());
        row.put("epoch", status.getEpoch());
        row.put("commitIndex", status.getCommitIndex());
        row.put("appliedIndex", status.getAppliedIndex());
        row.put("stateHash", ClusterStatus.stateHash(status));
        row.put("cpuSeconds", status.getCpuSeconds());
        row.put("syncs", status.getSyncs());
        row.put("signatures", status.getSignatures());
        row.put("verifications", status.getVerifications());
        row.put("stateIndex", status.getStateIndex());
        row.put("snapshotIndex", status.getSnapshotIndex());
        row.put("firstIndex", status.getFirstIndex());
        row.put("longestPauseMillis", status.getLongestPauseMillis());
        row.put("leader", status.getLeader());
        row.put("busy", status.getBusy());
        row.put("expired", status.getExpired());
        row.put("pendingBytes", status.getPendingBytes());
        row.putAll(status.getWireMap());
        if (!status.getRecovery().isEmpty()) {
            row.put("recovery", status.getRecovery());
        }
        if (evidence != null) {
            row.put("evidence", evidence);
        }
        return row;
    }

    /**
     * Whether the cluster accepts a write. It is asked to open a session: on a full disk, for example, reads succeed
     * and writes do not. The session is closed again.
     */
    @Command(
            name = "health",
            description = "Exit 0 while a write would be accepted, else 3 and why. Opens and closes a session to know.",
            footer = {"", "Example:", "  concordat health --timeout 1s && echo ready"})
    public static final class HealthCommand extends ClientCommand {
        private static final Duration SESSION = Duration.ofSeconds(10);

        @Override
        public Integer call() {
            try (ClusterConnection connection = target.connect()) {
                ClientOptions.close(ClientOptions.await(
                        connection.client().openSession(SESSION, target.timeout()), target.timeout()));
                output.result(Map.of("healthy", true), "healthy");
                return 0;
            } catch (CommandFailed e) {
                if (e.exit() != ErrorCode.NO_QUORUM.exit() && e.exit() != ErrorCode.TIMEOUT.exit()) {
                    throw e;
                }
                output.result(
                        Json.object("healthy", false, "reason", e.code(), "message", String.valueOf(e.getMessage())),
                        "not healthy: " + e.code() + ": " + e.getMessage());
                return ErrorCode.NO_QUORUM.exit();
            }
        }
    }
}
