package io.concordat.client.internal.reads;

import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Delivery;
import io.concordat.client.internal.link.NodeConnections;
import io.concordat.runtime.internal.CallFuture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Passes reads from their callers to the client's loop, and their answers back. Waking a thread costs more than a small
 * read, so answers that arrive together share a {@link Delivery}, and the reads that their callers submit meanwhile
 * leave together. A single answer, and one for which a thread waits, is never held. Confined to the loop, except {@link
 * #submit}.
 */
public final class ReadHandover {
    private final ClientContext context;
    private final NodeConnections connections;
    private final Delivery delivery;
    private List<Answered> answered = new ArrayList<>();
    private volatile boolean closed;

    /** Guarded by this. */
    private List<Runnable> submitted = new ArrayList<>();

    private record Answered(CompletableFuture<?> future, Runnable completion) implements Delivery.Result {
        @Override
        public void notifyCaller() {
            completion.run();
        }
    }

    ReadHandover(ClientContext context, NodeConnections connections) {
        this.connections = connections;
        this.context = context;
        this.delivery = new Delivery(context.loop, context::deliver, this::noneSubmitted, all -> takeSubmitted());
    }

    /** Runs {@code ask} on the loop, in the order of submission. */
    public void submit(Runnable ask) {
        boolean first;
        synchronized (this) {
            first = submitted.isEmpty();
            submitted.add(ask);
        }
        // The loop of a closed client may have stopped its timers, so a blocked callback would hold this for ever.
        if (first && (!delivery.isUnderWay() || closed)) {
            context.loop.executeHereWhenIdle(this::takeSubmitted);
        }
    }

    private synchronized boolean noneSubmitted() {
        return submitted.isEmpty();
    }

    private void takeSubmitted() {
        List<Runnable> taken;
        synchronized (this) {
            taken = submitted;
            submitted = new ArrayList<>();
        }
        if (taken.size() > 1) {
            connections.together(() -> taken.forEach(Runnable::run));
        } else {
            taken.forEach(Runnable::run);
        }
    }

    /** @param othersAwaited whether further answers may follow at once */
    void deliver(CompletableFuture<?> future, Runnable completion, boolean othersAwaited) {
        if (closed || (answered.isEmpty() && !othersAwaited)) {
            context.deliver(future, completion);
        } else if (!CallFuture.handToWaiter(future, completion)) {
            answered.add(new Answered(future, completion));
            if (answered.size() == 1) {
                // Behind the answers that have arrived already.
                context.loop.execute(this::deliverAnswered);
            }
        }
    }

    private void deliverAnswered() {
        List<Answered> together = answered;
        answered = new ArrayList<>();
        delivery.deliver(together);
    }

    /** From now on, nothing is held. */
    public void close() {
        closed = true;
        deliverAnswered();
        delivery.handOver();
        takeSubmitted();
    }
}
