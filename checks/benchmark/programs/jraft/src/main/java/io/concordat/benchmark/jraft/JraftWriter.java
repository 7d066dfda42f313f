package io.concordat.benchmark.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** Submits a program's commands, whether or not its own member leads. */
final class JraftWriter {
    private static final int TIMEOUT_MILLIS = 20_000;

    private final CliClientServiceImpl forwarding = new CliClientServiceImpl();
    private final Node node;

    JraftWriter(Node node) {
        this.node = node;
        forwarding.init(new CliOptions());
    }

    CompletableFuture<Long> submit(byte[] request) throws IOException, InterruptedException, RemotingException {
        CompletableFuture<Long> result = new CompletableFuture<>();
        // Without the node's lock, for which the call would compete with replication.
        if (node.isLeader(false)) {
            node.apply(new Task(ByteBuffer.wrap(request), new Waiting(reply -> complete(result, reply))));
            return result;
        }
        // A follower of SOFAJRaft refuses commands, so its program must forward them.
        PeerId leader = node.getLeaderId();
        if (leader == null) {
            throw new IOException("SOFAJRaft has no leader");
        }
        forwarding
                .getRpcClient()
                .invokeAsync(
                        leader.getEndpoint(),
                        new Increment(request),
                        (reply, failure) -> complete(result, failure == null ? reply : failure),
                        TIMEOUT_MILLIS);
        return result;
    }

    static void complete(CompletableFuture<Long> result, Object reply) {
        if (reply instanceof Long value) {
            result.complete(value);
        } else {
            result.completeExceptionally(new IOException(String.valueOf(reply)));
        }
    }
}
