package io.concordat.cli.cluster;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.NodeOperations;
import io.concordat.change.internal.PurgeReport;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.PlainText;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.error.ErrorCode;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.function.Supplier;

/** Asks one member for the steps of a purge. */
final class PurgeSteps {
    private final ClientCore client;
    private final Duration timeout;
    final int node;
    final StatusReply status;

    PurgeSteps(ClientCore client, int node, StatusReply status, Duration timeout) {
        this.client = client;
        this.node = node;
        this.status = status;
        this.timeout = timeout;
    }

    String group() {
        return "group " + PlainText.line(status.getGroup());
    }

    /** Each call of the result asks once. {@code step} is a value for {@link NodeOperations#PURGE_STEP}. */
    Supplier<PurgeReport> of(int step, long argument) {
        Bytes question =
                new ByteWriter(16).u32(step).u32(client.group()).u64(argument).toBytes();
        return () -> {
            Bytes answer = ClientOptions.await(
                    Administration.through(client).operation(node, NodeOperations.PURGE_STEP, question, timeout),
                    timeout);
            try {
                return ByteReader.all(answer, PurgeReport::decode);
            } catch (MalformedException e) {
                throw CommandFailed.of(ErrorCode.MALFORMED.name(), "its answer is unknown");
            }
        };
    }
}
