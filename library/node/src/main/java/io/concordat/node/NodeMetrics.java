package io.concordat.node;

import io.concordat.api.Node;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.member.StartingNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.CompletableFuture;

/**
 * The metrics of a node for a program's own registry: {@code new NodeMetrics(node).bindTo(registry)}. They are removed
 * from the registry when the node is closed. Nodes with {@code http.enabled} serve the same under {@code /metrics}.
 */
public final class NodeMetrics implements MeterBinder {
    private final CompletableFuture<? extends HostedNode> source;

    /** Throws {@link IllegalArgumentException} for a node that this library did not make. */
    public NodeMetrics(Node node) {
        if (node instanceof HostedNode ours) {
            this.source = CompletableFuture.completedFuture(ours);
        } else if (node instanceof StartingNode forming) {
            this.source = forming.running().thenApply(running -> running);
        } else {
            throw new IllegalArgumentException("no metrics of " + node + ": this library did not create the node");
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (source.isDone() && !source.isCompletedExceptionally()) {
            source.join().meters.bind(registry);
        } else {
            CompletableFuture<?> unused = source.thenAccept(node -> node.meters.bind(registry));
        }
    }
}
