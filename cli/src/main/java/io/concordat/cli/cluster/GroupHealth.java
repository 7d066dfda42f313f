package io.concordat.cli.cluster;

import io.concordat.api.Condition;
import io.concordat.api.internal.StatusConditions;
import io.concordat.change.internal.MemberNames;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.Protocols;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Whether one group accepts a write and its members have equal states.
 *
 * @param failure null for a healthy group
 * @param conditions what members report; a healthy group may have members that are not ready
 */
record GroupHealth(@Nullable CommandFailed failure, List<Reported> conditions) {
    private static final Duration SESSION = Duration.ofSeconds(10);
    private static final Duration STATUS_WAIT = Duration.ofSeconds(1);
    /** Every start and election passes through these. */
    private static final Set<String> PASSING = Set.of(Condition.BEHIND, Condition.NO_QUORUM);

    /** {@code name} is empty for a member without one. */
    record Reported(int node, String name, Condition condition) {
        Map<String, Object> json() {
            Map<String, Object> json = Json.object(
                    "node",
                    node,
                    "group",
                    condition.group(),
                    "condition",
                    condition.code(),
                    "message",
                    condition.message());
            if (!name.isEmpty()) {
                json.put("name", name);
            }
            return json;
        }

        @Override
        public String toString() {
            return "node " + node + (name.isEmpty() ? "" : " (" + name + ")") + ", " + condition;
        }
    }

    static GroupHealth ask(ClientOptions target) {
        try (ClusterConnection connection = target.connect()) {
            ClientCore client = connection.client();
            CommandFailed failure = tryWrite(client, target.timeout());
            List<Reported> reported = new ArrayList<>();
            Duration wait = target.timeout().compareTo(STATUS_WAIT) < 0 ? target.timeout() : STATUS_WAIT;
            ClusterStatus.withoutHashes(client, client.allMembers(), wait)
                    .answers()
                    .forEach((node, answer) -> {
                        if (answer.status() != null) {
                            StatusConditions.of(answer.status())
                                    .forEach((code, message) -> reported.add(new Reported(
                                            node,
                                            MemberNames.of(client.history(), node),
                                            new Condition(target.group(), code, message))));
                        }
                    });
            // Under PBFT, one voter alone must not make the group appear unhealthy. Learners never do.
            int enough = Protocols.named(connection.present().protocol())
                    .replies()
                    .matchingReplies(client.nodes().size());
            List<Reported> ofVoters = reported.stream()
                    .filter(one -> client.nodes().contains(one.node()))
                    .toList();
            List<String> stalled = messages(ofVoters, Condition.STALLED);
            List<String> differing = messages(ofVoters, Condition.STATES_DIFFER);
            if (differing.size() >= enough) {
                failure = new CommandFailed(ErrorCode.VERIFICATION_FAILED, differing.get(0), "");
            } else if (stalled.size() >= enough) {
                failure = new CommandFailed(ErrorCode.NO_QUORUM, stalled.get(0), "");
            }
            if (failure == null) {
                reported.removeIf(one -> PASSING.contains(one.condition().code()));
            }
            return new GroupHealth(failure, reported);
        }
    }

    private static List<String> messages(List<Reported> reported, String code) {
        return reported.stream()
                .map(Reported::condition)
                .filter(one -> one.code().equals(code))
                .map(Condition::message)
                .toList();
    }

    /** Opens and closes a session: on a full disk, for example, reads succeed and writes do not. */
    private static @Nullable CommandFailed tryWrite(ClientCore client, Duration timeout) {
        try {
            ClientOptions.close(ClientOptions.await(client.openSession(SESSION, timeout), timeout));
            return null;
        } catch (CommandFailed e) {
            if (e.exit() != ErrorCode.NO_QUORUM.exit() && e.exit() != ErrorCode.TIMEOUT.exit()) {
                throw e;
            }
            return e;
        }
    }
}
