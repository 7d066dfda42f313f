package io.concordat.client.internal.group;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientException;
import io.concordat.client.internal.ObservedCalls;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionCore;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.config.Limits;
import io.concordat.runtime.HostRuntime.Loop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What the client of a service, such as locks, needs of a {@link ClientCore}. Thread-safe; nothing here blocks. */
public final class ServiceContext {
    private final ClientCore client;

    private ServiceContext(ClientCore client) {
        this.client = client;
    }

    public static ServiceContext of(ClientCore client) {
        return new ServiceContext(client);
    }

    /** The limits of the newest epoch that the client knows. They can change, so do not keep them. */
    public Limits limits() {
        return client.context.setup.limits();
    }

    /**
     * Asks the members whether {@link #limits} have changed. Completes normally, also if none answers. Call it before a
     * limit refuses something.
     */
    public CompletableFuture<Limits> refreshLimits() {
        CompletableFuture<Limits> present = new CompletableFuture<>();
        client.refresh.before(true, () -> deliver(() -> present.complete(limits())));
        return present;
    }

    /**
     * Call it before sending a command, and the result after the reply: {@link ClientCore#surplusNanos} of the epoch
     * that has executed the command, or more. A reply may come from a later epoch than the execution.
     */
    public LongSupplier surplusFromNow() {
        return client.surplusFromNow();
    }

    /** Runs {@code task} on the client's loop. It must neither block nor run the code of users. */
    public Loop.Timer schedule(long delayNanos, Runnable task) {
        return client.context.loop.schedule(delayNanos, task);
    }

    /** Runs the code of users on the executor for callbacks, also after the client was closed. */
    public void deliver(Runnable callback) {
        client.context.deliver(callback);
    }

    /**
     * A session that takes commands at once, so that their timeouts include its opening. A command that it refuses with
     * SESSION_UNKNOWN may be submitted to a new one.
     */
    public ClientSession startSession(Duration timeToLive, SessionListener listener) {
        return new ClientSession(
                client.sessions.start(timeToLive, listener.receiver(), SessionCore.Use.ON_DEMAND), client.context);
    }

    /** Fails with {@link ClientException} if {@code session} is not open within {@code timeout}. */
    public CompletableFuture<ClientSession> awaitOpen(ClientSession session, Duration timeout) {
        return session.core().awaitOpen(session, timeout);
    }

    /** As {@link ClientSession#submit}, but ends after {@code inOutage} already if no quorum accepts connections. */
    public CompletableFuture<Outcome> submit(
            ClientSession session, Bytes command, Duration timeout, Duration inOutage) {
        return observed(() -> session.core().submit(command, timeout, inOutage));
    }

    /** For the renewal of a lease. It overtakes the session's unsent commands, so it must not depend on them. */
    public CompletableFuture<Outcome> submitRenewal(ClientSession session, Bytes command, Duration timeout) {
        return observed(() -> session.core().submitRenewal(command, timeout));
    }

    private CompletableFuture<Outcome> observed(Supplier<CompletableFuture<Outcome>> command) {
        ObservedCalls observed = client.context.observed;
        return observed == null ? command.get() : observed.command(command);
    }

    /**
     * Calls {@code close} when the client begins to close, unless {@code closed} has completed. It must not block, and
     * may be called again. Sessions stay open until its future completes, for one second at most.
     */
    public void closeWithClient(Supplier<CompletableFuture<Void>> close, CompletableFuture<?> closed) {
        client.services.add(close, closed);
    }
}
