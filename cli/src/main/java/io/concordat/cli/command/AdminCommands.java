package io.concordat.cli.command;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.Output;
import io.concordat.client.Administration;
import io.concordat.client.ClusterClient;
import io.concordat.error.ErrorCode;
import io.concordat.node.Json;
import io.concordat.remote.ClusterConnection;
import io.concordat.services.Services;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What administrators do to a running cluster. All of it needs the cluster's {@code admin.toml}. */
public final class AdminCommands {
    private AdminCommands() {}

    /** Moves the leadership. */
    @Command(
            name = "leader",
            description = "Leadership, for administrators.",
            footer = {"", "Example:", "  concordat leader transfer 2 -o json"})
    public static final class LeaderCommand {
        @Command(
                name = "transfer",
                description = {
                    "Let NODE lead. Writes wait meanwhile, usually a few milliseconds. If NODE does not lead within an"
                            + " election timeout, the old leader continues. Needs the cluster's admin.toml.",
                    ""
                },
                footer = {
                    "",
                    "Exit status: 0 NODE leads, 1 it does not (TRANSFER_FAILED), 2 no such node, 3 no leader was found,"
                            + " 8 the key is not an administrator's."
                })
        int transfer(@Parameters(paramLabel = "NODE") int node, @Mixin ClientOptions target, @Mixin Output output) {
            return administer(target, (connection, administration) -> {
                connection.cluster().node(node);
                Administration.Leadership now = ClientOptions.await(
                        administration.transferLeadership(node, target.timeout()), target.timeout());
                output.result(
                        Json.object("leader", now.leader(), "term", now.term()),
                        "node " + now.leader() + " leads term " + now.term());
            });
        }
    }

    /** Takes snapshots. */
    @Command(
            name = "snapshot",
            description = "Snapshots, for administrators.",
            footer = {"", "Example:", "  concordat snapshot save -o json"})
    public static final class SnapshotCommand {
        @Command(
                name = "save",
                description = {
                    "Let the leader write a snapshot now. It holds everything executed so far. It is written to the"
                            + " node's snapshots folder, beside the regular ones (snapshot.every-commands). Needs the"
                            + " cluster's admin.toml.",
                    ""
                },
                footer = {
                    "",
                    "Exit status: 0 it is durable, 1 it cannot be written (SNAPSHOT_REFUSED), 3 no leader was found,"
                            + " 8 the key is not an administrator's."
                })
        int save(
                @Option(names = "--all", description = "Every node writes one: needed before agreed settings change.")
                        boolean all,
                @Mixin ClientOptions target,
                @Mixin Output output) {
            return administer(target, (connection, administration) -> {
                if (!all) {
                    long index =
                            ClientOptions.await(administration.saveSnapshot(0, target.timeout()), target.timeout());
                    output.result(Map.of("index", index), "snapshot at index " + index);
                    return;
                }
                TreeMap<Integer, CompletableFuture<Long>> asked = new TreeMap<>();
                for (int node : connection.client().nodes()) {
                    awaitCaughtUp(connection.client(), node, target.timeout());
                }
                for (int node : connection.client().nodes()) {
                    asked.put(node, administration.saveSnapshot(node, target.timeout()));
                }
                List<Map<String, Object>> rows = new ArrayList<>();
                asked.forEach((node, index) ->
                        rows.add(Json.object("index", ClientOptions.await(index, target.timeout()), "node", node)));
                output.list(rows);
            });
        }

        /** A Raft follower executes a query, even one that fails, only after all acknowledged commands. */
        private static void awaitCaughtUp(ClusterClient client, int node, Duration timeout) {
            Outcome read = ClientOptions.awaitRead(client.query(Services.prefix("health"), node, timeout), timeout);
            String failure = "node " + node + " has not caught up with a leader, so no snapshot was written: ";
            if (read instanceof Outcome.Refused refused && !refused.code().equals(ErrorCode.FAILED.name())) {
                CommandFailed cause = CommandFailed.of(refused.code(), refused.message());
                throw cause.exit() == ErrorCode.WRONG_IDENTITY.exit()
                        ? cause
                        : CommandFailed.of(ErrorCode.NO_QUORUM.name(), failure + refused.message());
            }
            if (read instanceof Outcome.Unknown unknown) {
                throw CommandFailed.of(ErrorCode.NO_QUORUM.name(), failure + unknown.message());
            }
        }
    }

    /** Ends sessions whose clients do not end them. */
    @Command(
            name = "session",
            description = "Sessions of clients, for administrators.",
            footer = {"", "Example:", "  concordat session end 5f0c…"})
    public static final class SessionCommand {
        private static final int SESSION_BYTES = 16;
        private static final int KEY_BYTES = 32;

        @Command(
                name = "end",
                description = {
                    "End a session, or all sessions of a client key. Their locks are free at once, and the clients are"
                            + " refused with SESSION_UNKNOWN. `lock ls` shows which session holds a lock, cluster.toml"
                            + " the client keys. Needs the cluster's admin.toml.",
                    ""
                },
                footer = {
                    "",
                    "Exit status: 0 ended, also when there was none, 3 no leader was found, 8 the key is not an"
                            + " administrator's."
                })
        int end(
                @Parameters(paramLabel = "SESSION|KEY", description = "32 or 64 hex digits.") String id,
                @Mixin ClientOptions target,
                @Mixin Output output) {
            Bytes parsed = parsed(id);
            return administer(target, (connection, administration) -> {
                int ended = 0;
                int more;
                do {
                    more = ClientOptions.await(administration.endSessions(parsed, target.timeout()), target.timeout());
                    ended += more;
                } while (more > 0 && parsed.length() == KEY_BYTES);
                output.result(Map.of("ended", ended), ended + (ended == 1 ? " session" : " sessions") + " ended");
            });
        }

        private static Bytes parsed(String hex) {
            if (hex.matches("\\p{XDigit}+") && (hex.length() == 2 * SESSION_BYTES || hex.length() == 2 * KEY_BYTES)) {
                return Bytes.fromHex(hex);
            }
            throw CommandFailed.usage("'" + hex + "' is neither a session nor a client key", "32 or 64 hex digits");
        }
    }

    private static int administer(ClientOptions target, BiConsumer<ClusterConnection, Administration> task) {
        try (ClusterConnection connection = target.connectAsAdmin()) {
            task.accept(connection, Administration.through(connection.client()));
            return 0;
        }
    }
}
