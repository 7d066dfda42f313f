package io.concordat.services.limiter.internal;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Setback;
import io.concordat.services.ServiceLink;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Submits commands, and detects an outage from their outcomes. Thread-safe. */
final class WatchedLink {
    /** Without an answer for so long, the group counts as unreachable. */
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ServiceLink link;
    private final LongSupplier clock;

    private int inFlight;
    /** Whether a command was sent and none has been answered since, or more are in flight. */
    private volatile boolean waiting;
    /** The beginning of the wait; without one, the last answer. */
    private volatile long since;
    /** Whether a command has ended without reaching the group since the last answer. */
    private volatile boolean failed;

    private volatile Outcome.@Nullable Refused denial;

    WatchedLink(ServiceLink link, LongSupplier clock) {
        this.link = link;
        this.clock = clock;
        this.since = clock.getAsLong();
    }

    /** The outcome is recorded before the result completes. Cancelling the result cancels the command. */
    CompletableFuture<Outcome> submit(Bytes command) {
        sent();
        CompletableFuture<Outcome> call;
        try {
            call = link.submit(command);
        } catch (RuntimeException e) {
            call = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Outcome> watched = call;
        return Futures.cancelling(
                watched,
                watched.handle((outcome, failure) -> {
                            Outcome known = failure == null ? outcome : new Outcome.Unknown(failure.toString());
                            ended(watched.isCancelled() ? null : known);
                            return known;
                        })
                        // A cancelled stage would not run its function.
                        .copy());
    }

    /** Sends a command that concerns no name. If even that is refused, as for a revoked key, all names are. */
    void probe(Bytes command) {
        CompletableFuture<Void> unused = submit(command).thenAccept(outcome -> {
            Outcome.Refused lasting = Setback.lastingIn(outcome);
            if (lasting != null) {
                denial = lasting;
            }
        });
    }

    /** The lasting refusal of a probe, until the group replies to any command. */
    Outcome.@Nullable Refused denial() {
        return denial;
    }

    private synchronized void sent() {
        inFlight++;
        if (!waiting) {
            since = clock.getAsLong();
            waiting = true;
        }
    }

    /** {@code outcome}: null if the caller has given up, which says nothing about the group. */
    private synchronized void ended(@Nullable Outcome outcome) {
        inFlight--;
        if (outcome == null) {
            return;
        }
        if (outcome instanceof Outcome.Reply) {
            denial = null;
        }
        failed = outcome instanceof Outcome.Unknown
                || (outcome instanceof Outcome.Refused refused && refused.code().equals(ErrorCode.NO_QUORUM.name()));
        since = clock.getAsLong();
        waiting = inFlight > 0;
    }

    boolean inOutage(long now) {
        return failed || (waiting && now - since >= SILENCE_NANOS);
    }

    /** Whether a command is needed to notice the beginning or the end of an outage. */
    synchronized boolean needsProbe(long now) {
        return inFlight == 0 && (waiting || now - since >= (failed ? SILENCE_NANOS / 10 : SILENCE_NANOS / 2));
    }
}
