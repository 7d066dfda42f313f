package io.concordat.cli.cluster;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import io.concordat.change.internal.Release;
import io.concordat.cli.ClientOptions;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.internal.PlainText;
import io.concordat.client.Administration;
import io.concordat.client.ClusterClient;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.function.Supplier;

/** Asks one member for the steps of a purge, in the form that its release understands. */
final class PurgeSteps {
    private final ClusterClient client;
    private final Duration timeout;
    final int node;
    final StatusReply status;

    PurgeSteps(ClusterClient client, int node, StatusReply status, Duration timeout) {
        this.client = client;
        this.node = node;
        this.status = status;
        this.timeout = timeout;
    }

    /** Whether the member runs release 0.{@code minor} or later. An unknown request would close its connection. */
    boolean has(int minor) {
        return Release.isAtLeast(status.getRelease(), 0, minor);
    }

    String group() {
        return "group " + PlainText.line(status.getGroup());
    }

    /** Each call of the result asks once. {@code step} is a value for {@link NodeOperations#PURGE_STEP}. */
    Supplier<PurgeReport> of(int step, long argument) {
        Bytes question = new ByteWriter(12).u32(client.group()).u64(argument).toBytes();
        return () -> {
            try {
                return has(14) ? report(step, question) : bareState(has(13) ? step : NodeOperations.PURGE, question);
            } catch (MalformedException e) {
                throw CommandFailed.of(ErrorCode.MALFORMED.name(), "its answer is unknown");
            }
        };
    }

    private PurgeReport report(int step, Bytes question) throws MalformedException {
        Bytes whole = new ByteWriter(16).u32(step).raw(question).toBytes();
        return ByteReader.all(ask(NodeOperations.PURGE_STEP, whole), PurgeReport::decode);
    }

    /** Such a member may be rewriting a large store, so it always counts as making progress. */
    private PurgeReport bareState(int operation, Bytes question) throws MalformedException {
        PurgeState state = PurgeState.decode(ask(operation, question)).orElseThrow(() -> new MalformedException(""));
        return new PurgeReport(
                state,
                "is busy, and its release does not say with what. If it has restarted after a transfer, and its disk is"
                        + " idle, restart it again",
                System.nanoTime());
    }

    private Bytes ask(int operation, Bytes question) {
        return ClientOptions.await(
                Administration.through(client).operation(node, operation, question, timeout), timeout);
    }
}
