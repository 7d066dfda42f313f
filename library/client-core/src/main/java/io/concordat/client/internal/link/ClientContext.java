package io.concordat.client.internal.link;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.ObservedCalls;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.internal.CallFuture;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** What all parts of one client share. Nothing in here calls a part. */
public final class ClientContext {
    /** With the voters, the limits and the reply rule of the client's present epoch. */
    public volatile ClientSetup setup;

    public final Loop loop;
    public final Clock clock;
    public final RandomSource random;
    public final FlowControl flow;
    public final TransferTime transfers;
    public final Patience patience;
    public final ConnectionErrors errors;
    /** For messages; empty if the client is known only by the number of its group. */
    public volatile String groupName = "";

    /** Null unless the program observes its calls. */
    public volatile @Nullable ObservedCalls observed;

    private boolean closed;
    private volatile boolean groupRemoved;
    private volatile long position;

    /** Starts the loop. {@code known} is null for a client that stays in epoch 0. */
    public ClientContext(ClientSetup setup, @Nullable KnownEpochs known) {
        this.setup = setup;
        this.loop = setup.runtime().newLastingLoop("client");
        this.clock = setup.runtime().clock();
        this.random = setup.runtime().random().split();
        this.flow = new FlowControl(loop, setup.limits());
        this.transfers = new TransferTime(setup.timeouts().attempt());
        this.patience = new Patience(setup.runtime().clock(), setup.timeouts().attempt());
        this.errors = new ConnectionErrors(setup, known);
    }

    /** On the loop. */
    public boolean isClosed() {
        return closed;
    }

    public void markClosed() {
        closed = true;
    }

    /** The client closes because its group was removed. */
    public void markRemoved() {
        groupRemoved = true;
    }

    /** Any thread. */
    public boolean isRemoved() {
        return groupRemoved;
    }

    /** The highest log index of an accepted answer. Any thread. */
    public long position() {
        return position;
    }

    /** On the loop, before the caller gets the answer. */
    public void answeredAt(long index) {
        if (index > position) {
            position = index;
        }
    }

    public long now() {
        return clock.monotonicNanos();
    }

    public long deadline(Duration timeout) {
        return now() + Durations.nanos(timeout);
    }

    /** At least 1, because 0 means that no timeout is given. */
    public int timeoutMillis(long deadline) {
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, (deadline - now()) / 1_000_000));
    }

    public Bundle.Identity identity(Bytes session) {
        return new Bundle.Identity(setup.cluster(), setup.group(), session, setup.clientKey());
    }

    public Bytes sign(Bytes signedBytes) {
        return setup.signer() == null ? Bytes.EMPTY : setup.signer().sign(signedBytes);
    }

    /** As below, on the thread that waits for {@code result} if there is one. */
    public void deliver(CompletableFuture<?> result, Runnable completion) {
        if (!CallFuture.handToWaiter(result, completion)) {
            deliver(completion);
        }
    }

    /** Runs callbacks outside the loop. */
    public void deliver(Runnable completions) {
        try {
            setup.callbacks().execute(completions);
        } catch (RejectedExecutionException closed) {
            // The executor was shut down. The future must still complete.
            completions.run();
        }
    }
}
