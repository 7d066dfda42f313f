package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.ObservedCalls;
import io.concordat.client.internal.link.ClientContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Numbers the commands of one client, sends them in bundles, and repeats them until each has its result. The
 * client's observer gets them.
 *
 * <p>Thread-safe; nothing here blocks. Few bundles are in flight. Commands submitted in the meantime form the next
 * bundle, so batches grow with the load. After a failure, all commands without a result are sent again in order.
 */
public record ClientSession(SessionCore core, ClientContext context) {
    /** 16 bytes. Throws {@link IllegalStateException} before the session is open. */
    public Bytes id() {
        return core.id();
    }

    /**
     * 16 bytes with which another client of the same key can take over this session. Valid once it is open. After this
     * call the session is not ended with its client.
     */
    public Bytes nonce() {
        return core.nonce();
    }

    /**
     * How long the session lasts without a request. Valid once it is open. It may be less than what was asked for:
     * {@code limits.session-life-seconds} bounds it, and a session that is taken over keeps the time of its opening.
     */
    public Duration timeToLive() {
        return core.timeToLive();
    }

    /** Whether the session accepts commands. */
    public boolean usable() {
        return core.usable();
    }

    /**
     * Executes {@code command} exactly once, after all commands submitted before it. The future always completes
     * normally: with the reply, with {@link Outcome.Refused} if the command was not and will not be executed, or after
     * {@code timeout} with {@link Outcome.Unknown} if it may have been executed.
     */
    public CompletableFuture<Outcome> submit(Bytes command, Duration timeout) {
        ObservedCalls observed = context.observed;
        return observed == null ? core.submit(command, timeout) : observed.command(() -> core.submit(command, timeout));
    }

    /**
     * Accepts no further commands, waits for results, then ends the session on the cluster. Completes normally after
     * {@code timeout} at the latest. A session that could not be ended expires.
     */
    public CompletableFuture<Void> close(Duration timeout) {
        return core.close(timeout);
    }
}
