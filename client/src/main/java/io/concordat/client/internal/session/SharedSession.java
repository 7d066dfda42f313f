package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.UserCode;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.CallFuture;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The session of all callers of a group, opened at the first command and again after a loss. Thread-safe. */
public final class SharedSession {
    private final ClientContext context;
    private final SessionTable table;
    private final Supplier<Duration> timeToLive;
    private final List<Receiver> receivers = new CopyOnWriteArrayList<>();
    private @Nullable SessionCore session;

    private record Receiver(Consumer<Bytes> events, Runnable lost) {}

    public SharedSession(ClientContext context, SessionTable table, Supplier<Duration> timeToLive) {
        this.context = context;
        this.table = table;
        this.timeToLive = timeToLive;
    }

    /** SESSION_UNKNOWN means that the command was not executed, so a new session may execute it. Once is enough. */
    public CompletableFuture<Outcome> submit(Bytes command, Duration timeout) {
        long deadline = context.deadline(timeout);
        CompletableFuture<Outcome> sent = current().submit(command, timeout);
        CompletableFuture<Outcome> result = new CallFuture<>(sent);
        CompletableFuture<?> unused = sent.thenAccept(outcome -> {
            if (outcome instanceof Outcome.Refused refused && refused.code().equals(ErrorCode.SESSION_UNKNOWN.name())) {
                CompletableFuture<Outcome> again =
                        current().submit(command, Duration.ofNanos(deadline - context.now()));
                CompletableFuture<?> unusedToo = again.thenAccept(Futures.cancelling(again, result)::complete);
            } else {
                result.complete(outcome);
            }
        });
        return result;
    }

    private synchronized SessionCore current() {
        SessionCore current = session;
        if (current == null || !current.usable()) {
            current = table.start(
                    timeToLive.get(),
                    new SessionReceiver((number, event) -> event(event), code -> lost(), () -> !receivers.isEmpty()),
                    SessionCore.Use.ON_DEMAND);
            current.awaitsEvents = !receivers.isEmpty();
            session = current;
        }
        return current;
    }

    public synchronized AutoCloseable onEvent(Consumer<Bytes> events, Runnable lost) {
        Receiver receiver = new Receiver(Objects.requireNonNull(events), Objects.requireNonNull(lost));
        receivers.add(receiver);
        if (session != null) {
            session.beginAwaitingEvents();
        }
        return () -> receivers.remove(receiver);
    }

    private void event(Bytes event) {
        receivers.forEach(receiver -> UserCode.run("A receiver of events", () -> receiver.events.accept(event)));
    }

    private void lost() {
        receivers.forEach(receiver -> UserCode.run("A receiver of events", receiver.lost));
    }
}
