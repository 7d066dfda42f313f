package io.concordat.node.internal.member;

import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.node.internal.process.NodeShutdown;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A node that was moved to an address where it does not listen keeps its connections to the others, and so it would
 * stay the leader under Raft, although no client can reach it. It hands the leadership over instead.
 */
public final class Resignation implements AutoCloseable {
    /** Bounded, because all members may be in this position. */
    private static final int ATTEMPTS = 3;

    /** A leadership that returns after this time was sent back for the member's priority, and has attempts again. */
    private static final long RETURN_NANOS = 3_000_000_000L;
    /** Lets the protocol choose the member with the longest log. */
    private static final int ANY_OTHER = 0;

    private final List<AutoCloseable> listeners = new ArrayList<>();

    /** In the epoch of {@code moved}, until it is closed. */
    public Resignation(Node node, Configuration moved) {
        for (GroupDefinition group : node.configuration().groups()) {
            AtomicInteger left = new AtomicInteger(ATTEMPTS);
            AtomicLong lastAttempt = new AtomicLong(System.nanoTime());
            Consumer<GroupStatus> resign = status -> {
                if (!status.role().equals("leader") || (status.term() >>> Integer.SIZE) != moved.epoch()) {
                    return;
                }
                long now = System.nanoTime();
                if (now - lastAttempt.getAndSet(now) > RETURN_NANOS) {
                    left.set(ATTEMPTS);
                }
                if (left.getAndDecrement() > 0) {
                    CompletableFuture<?> unused = node.transferLeadership(group.name(), ANY_OTHER);
                }
            };
            listeners.add(node.onStatusChange(group.name(), resign));
            resign.accept(node.status(group.name()));
        }
    }

    @Override
    public void close() {
        listeners.forEach(NodeShutdown::closeEach);
    }
}
