package io.concordat.api.internal.relay;

import io.concordat.api.Group;
import io.concordat.api.Subscription;
import io.concordat.text.internal.Logs;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers one party's messages on a thread of its own. It is an ordinary client, so under PBFT f+1 voters vouch for
 * all that it acts on. Changes only wake it, and the messages come from linearizable queries, so a gap in the changes
 * loses nothing. Thread-safe.
 */
public final class PartyRelay<M> implements Subscription {
    private static final Logger LOG = Logs.of(PartyRelay.class);

    /** Every change wakes every relay, although most bring no message for its party. */
    private static final long EMPTY_PAUSE_MILLIS = 100;

    private static final long FIRST_RETRY_MILLIS = 1_000;
    private static final long LONGEST_RETRY_MILLIS = 30_000;
    private static final long LAST_CALL_MILLIS = 1_000;

    private final PartyRun<M> pages;
    private final RelayBatches.Target<M> receiver;
    private final NewestChange newest = new NewestChange(0);
    private final Subscription changes;
    private final Thread thread;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** An interrupt alone would not do, because a receiver may swallow it, or cause one. */
    private volatile boolean stopped;

    private volatile @Nullable Throwable failure;

    /** Whether the receiver has taken a batch since the last failure. Confined to the relay's thread. */
    private boolean hasDelivered;

    public PartyRelay(Group group, PartyRun<M> pages, RelayBatches.Target<M> receiver) {
        this.pages = pages;
        this.receiver = receiver;
        // Not from the client's position, which one learner's answer can advance beyond changes that are yet to come.
        this.changes = group.listen(0, newest);
        this.thread = new Thread(this::run, "concordat-relay-" + group.name());
    }

    public Subscription start() {
        thread.setDaemon(true);
        thread.start();
        var unused = changes.ended()
                .whenComplete((none, why) -> stop(why instanceof CompletionException ? why.getCause() : why));
        return this;
    }

    private void run() {
        try {
            relayUntilStopped();
        } catch (RuntimeException | Error e) {
            stop(e);
        }
        // Only now, because the end of the changes stops the relay too, and without a reason.
        changes.close();
        synchronized (this) {
            // The interrupt of stop must not reach the callbacks of the future.
            Thread.interrupted();
        }
        Throwable reason = failure;
        if (reason == null) {
            ended.complete(null);
        } else {
            LOG.error("The relay of {} has ended. Its messages wait until you start it again.", pages.name, reason);
            ended.completeExceptionally(reason);
        }
    }

    private void relayUntilStopped() {
        long pause = 0;
        while (!stopped) {
            hasDelivered = false;
            try {
                Thread.sleep(pause);
                pages.checkKey();
                relay();
            } catch (ExecutionException | InterruptedException e) {
                boolean first = pause == 0 || hasDelivered;
                pause = first ? FIRST_RETRY_MILLIS : Math.min(2 * pause, LONGEST_RETRY_MILLIS);
                if (!stopped) {
                    LOG.warn("The relay of {} has failed, and tries again in {} s.", pages.name, pause / 1_000, e);
                }
            }
        }
    }

    private void relay() throws InterruptedException, ExecutionException {
        while (true) {
            long seen = newest.index();
            if (!pages.relayPage(this::deliver)) {
                Thread.sleep(EMPTY_PAUSE_MILLIS);
                newest.awaitAfter(seen, Long.MAX_VALUE);
            }
        }
    }

    private void deliver(String origin, SortedMap<Long, M> messages) throws Exception {
        if (!stopped) {
            receiver.send(origin, messages);
        }
        // The receiver may have given up because of the interrupt, so its batch is not acknowledged.
        if (stopped) {
            throw new InterruptedException();
        }
        hasDelivered = true;
    }

    /** The first reason counts. It is null for an orderly end. */
    private synchronized void stop(@Nullable Throwable reason) {
        if (!stopped) {
            failure = reason;
            stopped = true;
            if (!thread.equals(Thread.currentThread())) {
                thread.interrupt();
            }
        }
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    @Override
    public void close() {
        stop(null);
        changes.close();
        if (!thread.equals(Thread.currentThread())) {
            try {
                thread.join(LAST_CALL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
