package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.ObservedCalls;
import io.concordat.client.internal.link.ClientContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A session in the hands of a program or a service. The client's observer gets its commands. */
public record ObservedSession(SessionCore core, ClientContext context) implements ClientSession {
    @Override
    public Bytes id() {
        return core.id();
    }

    @Override
    public Bytes nonce() {
        return core.nonce();
    }

    @Override
    public Duration timeToLive() {
        return core.timeToLive();
    }

    @Override
    public boolean usable() {
        return core.usable();
    }

    @Override
    public CompletableFuture<Outcome> submit(Bytes command, Duration timeout) {
        ObservedCalls observed = context.observed;
        return observed == null ? core.submit(command, timeout) : observed.command(() -> core.submit(command, timeout));
    }

    @Override
    public CompletableFuture<Void> close(Duration timeout) {
        return core.close(timeout);
    }
}
