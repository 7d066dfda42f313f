package io.concordat.client;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.UserCode;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The session of all callers of a group, opened at the first command and again after a loss. Thread-safe. */
final class SharedSession implements ClientSession.Listener {
    final ClusterClient client;
    private final Supplier<Duration> timeToLive;
    private final List<Receiver> receivers = new CopyOnWriteArrayList<>();
    private @Nullable ClientSession session;

    private record Receiver(Consumer<Bytes> events, Runnable lost) {}

    SharedSession(ClusterClient client, Supplier<Duration> timeToLive) {
        this.client = client;
        this.timeToLive = timeToLive;
    }

    CompletableFuture<Outcome> submit(Bytes command, Duration timeout) {
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        attempt(command, client.context.deadline(timeout), result, true);
        return result;
    }

    /** SESSION_UNKNOWN means that the command was not executed, so a new session may execute it. Once is enough. */
    private void attempt(Bytes command, long deadline, CompletableFuture<Outcome> result, boolean first) {
        CompletableFuture<Outcome> sent = current().submit(command, Duration.ofNanos(deadline - client.context.now()));
        CompletableFuture<?> unusedResult = Futures.cancelling(sent, result);
        CompletableFuture<?> unused = sent.thenAccept(outcome -> {
            if (first
                    && outcome instanceof Outcome.Refused refused
                    && refused.code().equals(ErrorCode.SESSION_UNKNOWN.name())) {
                attempt(command, deadline, result, false);
            } else {
                result.complete(outcome);
            }
        });
    }

    private synchronized ClientSession current() {
        ClientSession current = session;
        if (current == null || !current.usable()) {
            current = client.startSession(timeToLive.get(), this, ClientSession.Use.ON_DEMAND);
            current.awaitsEvents = !receivers.isEmpty();
            session = current;
        }
        return current;
    }

    synchronized AutoCloseable onEvent(Consumer<Bytes> events, Runnable lost) {
        Receiver receiver = new Receiver(Objects.requireNonNull(events), Objects.requireNonNull(lost));
        receivers.add(receiver);
        if (session != null) {
            session.beginAwaitingEvents();
        }
        return () -> receivers.remove(receiver);
    }

    @Override
    public void event(long number, Bytes event) {
        receivers.forEach(receiver -> UserCode.run("A receiver of events", () -> receiver.events.accept(event)));
    }

    @Override
    public void lost(String code) {
        receivers.forEach(receiver -> UserCode.run("A receiver of events", receiver.lost));
    }
}
