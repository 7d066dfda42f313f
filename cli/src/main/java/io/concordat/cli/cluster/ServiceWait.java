package io.concordat.cli.cluster;

import io.concordat.api.Outcome;
import io.concordat.change.internal.EpochHistory;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.error.ErrorCode;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.node.internal.launch.NodeProcesses;
import io.concordat.services.Services;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Waits until every group serves, and the nodes of a directory follow it. */
final class ServiceWait {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    /** A node hashes its state only at an index that it has reached. */
    private static final long NO_HASH = Long.MAX_VALUE;

    private final NodeProcesses processes;
    private final EarlyClient early;

    ServiceWait(NodeProcesses processes, EarlyClient early) {
        this.processes = processes;
        this.early = early;
    }

    static CompletableFuture<StatusReply> askStatus(ClientCore client, int node, Duration timeout) {
        return client.status(node, NO_HASH, Duration.ZERO, timeout);
    }

    boolean comesWithin(Duration timeout) {
        try {
            await(timeout);
            return true;
        } catch (CommandFailed e) {
            return false;
        }
    }

    /** Throws {@link CommandFailed} after the timeout. */
    void await(Duration timeout) {
        EpochHistory history = processes.history();
        try {
            // Later commands then find the members, also if all that this directory knew are gone.
            EpochsFile.write(processes.clientDirectory(), history);
        } catch (IOException readOnly) {
            Output.say("note: the epochs of the nodes cannot be saved: " + FileErrors.describe(readOnly));
        }
        try (LocalClient local = early.take(processes, history)) {
            local.forEachGroup((group, client) -> awaitGroup(group, client, timeout));
        }
    }

    private void awaitGroup(String group, ClientCore client, Duration timeout) {
        try {
            requireEqualSettings(client);
            awaitQuery(client, timeout);
        } catch (CommandFailed e) {
            throw explain(e, "the nodes run, but group " + group + " does not serve");
        }
        for (int node : processes.members()) {
            try {
                awaitJoined(client, node, timeout);
            } catch (CommandFailed e) {
                throw explain(e, "group " + group + " serves, but node " + node + " has not joined it");
            }
        }
    }

    /** If a node has ended meanwhile, its log tells more than a lost connection does. */
    private CommandFailed explain(CommandFailed failure, String what) {
        if (failure.code().equals(ErrorCode.WRONG_CONFIGURATION.name())) {
            return failure;
        }
        String message = processes.members().stream()
                .filter(node -> !processes.inUse(node))
                .findFirst()
                .map(this::describeEnded)
                .orElse(what + ": " + failure.getMessage());
        return new CommandFailed(ErrorCode.NOT_READY, message, "")
                .next("See `concordat status` and `concordat cluster logs`.");
    }

    private String describeEnded(int node) {
        try {
            return "node " + node + " has stopped; see " + processes.log(node) + "\n" + processes.lastLines(node);
        } catch (IOException unreadable) {
            return "node " + node + " has stopped";
        }
    }

    /** Nodes refuse a node whose settings differ from theirs. It refuses this client for the same reason. */
    private void requireEqualSettings(ClientCore client) {
        for (int node : processes.members()) {
            try {
                ClientOptions.await(askStatus(client, node, STATUS_TIMEOUT), STATUS_TIMEOUT);
            } catch (CommandFailed e) {
                if (e.code().equals(ErrorCode.WRONG_CONFIGURATION.name())) {
                    throw new CommandFailed(
                                    ErrorCode.WRONG_CONFIGURATION,
                                    "node " + node + " has not joined: " + e.getMessage(),
                                    "equal settings in every cluster.toml")
                            .next("Use the same cluster.toml on all nodes; `concordat config set`"
                                    + " changes a running cluster.");
                }
            }
        }
    }

    /**
     * Returns when the group serves: a linearizable read needs all that a write needs, and changes nothing. Any answer
     * will do, also the one that there is no such service.
     */
    private static void awaitQuery(ClientCore client, Duration timeout) {
        Outcome outcome = ClientOptions.await(client.query(Services.prefix("health"), timeout), timeout);
        if (outcome instanceof Outcome.Refused refused) {
            throw CommandFailed.of(refused.code(), refused.message());
        }
        if (outcome instanceof Outcome.Unknown unknown) {
            throw CommandFailed.of("NO_QUORUM", unknown.message());
        }
    }

    /** A learner follows no leader, and may need long to catch up. */
    private void awaitJoined(ClientCore client, int node, Duration timeout) {
        if (client.nodes().contains(node)) {
            Supplier<StatusReply> status = () -> ClientOptions.await(askStatus(client, node, timeout), timeout);
            new JoinWait(status, () -> processes.inUse(node)).await(timeout);
        }
    }
}
