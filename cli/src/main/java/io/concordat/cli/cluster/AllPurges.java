package io.concordat.cli.cluster;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeState;
import io.concordat.change.internal.Release;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.internal.PlainText;
import io.concordat.cli.internal.ProgressLine;
import io.concordat.client.Administration;
import io.concordat.client.ClusterClient;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Lets every member of a group rewrite its store without the deleted values. */
final class AllPurges {
    private static final long POLL_NANOS = 100_000_000;

    /** These close the connection on the request. */
    private static final Pattern OLD_RELEASE = Pattern.compile("0\\.(\\d|10|11)(\\..*)?");

    private final Consumer<String> warnings;

    AllPurges(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /**
     * Purges what was deleted up to {@code index}. Every voter must do so; read replicas may fail. Only one store is
     * rewritten at a time, so that a quorum keeps its speed and a volume needs room for one copy.
     */
    synchronized void purge(ClusterClient client, long index, Duration timeout) {
        var answers = ClusterStatus.withoutHashes(client, client.allMembers(), timeout)
                .answers();
        answers.forEach((node, answer) -> requireRelease(node, answer.status()));
        answers.forEach((node, answer) -> {
            try (ProgressLine progress = new ProgressLine()) {
                StatusReply status = answer.status();
                if (status == null) {
                    throw CommandFailed.of(ErrorCode.NO_QUORUM.name(), answer.error());
                }
                String store = "the store of group " + PlainText.line(status.getGroup());
                progress.show("node " + node + " purges " + store);
                if (await(client, node, index, timeout) == PurgeState.UNSUPPORTED) {
                    warnings.accept(store + " is not a RocksDbStore, so your program must purge it.");
                }
            } catch (CommandFailed e) {
                String failure = "node " + node + " was not purged, so it may keep deleted values: " + e.getMessage();
                if (client.nodes().contains(node)) {
                    throw CommandFailed.of(e.code(), failure);
                }
                warnings.accept(PlainText.line(failure) + ". Correct that, and repeat the command.");
            }
        });
    }

    private static void requireRelease(int node, @Nullable StatusReply status) {
        if (status != null
                && OLD_RELEASE
                        .matcher(Release.of(status.getRelease(), status.getChanges()))
                        .matches()) {
            throw CommandFailed.usage(
                    "node " + node + " runs a release that has no --purge; nothing was purged",
                    "release 0.12 or later on all members");
        }
    }

    /** The timeout limits each answer and the wait for a member that is behind, but not the purge. */
    private static PurgeState await(ClusterClient client, int node, long index, Duration timeout) {
        Bytes question = new ByteWriter(12).u32(client.group()).u64(index).toBytes();
        Administration nodes = Administration.through(client);
        long lastWork = System.nanoTime();
        while (true) {
            PurgeState state = PurgeState.decode(ClientOptions.await(
                            nodes.operation(node, NodeOperations.PURGE, question, timeout), timeout))
                    .orElseThrow(() -> CommandFailed.of(ErrorCode.MALFORMED.name(), "its answer is unknown"));
            if (state == PurgeState.RUNNING) {
                lastWork = System.nanoTime();
            } else if (state != PurgeState.BEHIND) {
                return state;
            } else if (System.nanoTime() - lastWork >= timeout.toNanos()) {
                throw CommandFailed.of(ErrorCode.NOT_READY.name(), "it has not caught up with the others");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
