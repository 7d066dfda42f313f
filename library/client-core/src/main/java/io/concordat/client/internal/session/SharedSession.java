package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.UserCode;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.CallFuture;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The session of all callers of a group, opened at the first command and again after a loss. Thread-safe.
 *
 * <p>SESSION_UNKNOWN means that a command was not executed, so it moves to the next session, once. These refusals
 * arrive on several threads, in any order. To keep the order of submission, the next session gets no command until the
 * old one has reported all its outcomes.
 */
public final class SharedSession {
    private final ClientContext context;
    private final SessionTable table;
    private final Supplier<Duration> timeToLive;
    private final List<Receiver> receivers = new CopyOnWriteArrayList<>();
    /** The commands in {@link #session} whose outcome has not arrived here. */
    private final AtomicInteger undecided = new AtomicInteger();

    private final Queue<Call> forNextSession = new PriorityQueue<>(Comparator.comparingLong(Call::order));
    private long submitted;
    private volatile @Nullable SessionCore session;

    private record Call(
            long order,
            Bytes command,
            long deadline,
            @Nullable Sequence sequence,
            CompletableFuture<Outcome> result,
            boolean moved) {}

    private record Receiver(Consumer<Bytes> events, Runnable lost) {}

    public SharedSession(ClientContext context, SessionTable table, Supplier<Duration> timeToLive) {
        this.context = context;
        this.table = table;
        this.timeToLive = timeToLive;
    }

    /** How many commands the session may have in flight. */
    public int share() {
        SessionCore current = session;
        return current == null ? 1 : current.share();
    }

    public CompletableFuture<Outcome> submit(@Nullable Sequence sequence, Bytes command, Duration timeout) {
        Objects.requireNonNull(command, "command");
        long deadline = context.deadline(timeout);
        long order;
        SessionCore current;
        synchronized (this) {
            order = ++submitted;
            current = forNextSession.isEmpty() ? current() : null;
            if (current == null) {
                Call call = new Call(order, command, deadline, sequence, new CallFuture<>(), false);
                forNextSession.add(call);
                return call.result;
            }
            undecided.incrementAndGet();
        }
        CompletableFuture<Outcome> sent = current.submitIn(sequence, command, timeout);
        Call call = new Call(order, command, deadline, sequence, new CallFuture<>(sent), false);
        CompletableFuture<?> unused = sent.whenComplete((outcome, cancellation) -> decided(call, outcome));
        return call.result;
    }

    /** {@code outcome} is null if the caller has cancelled the command. */
    private void decided(Call call, @Nullable Outcome outcome) {
        boolean sessionEnded =
                outcome instanceof Outcome.Refused refused && refused.code().equals(ErrorCode.SESSION_UNKNOWN.name());
        boolean moves = sessionEnded && !call.moved;
        if (moves) {
            synchronized (this) {
                forNextSession.add(new Call(call.order, call.command, call.deadline, call.sequence, call.result, true));
            }
        } else if (sessionEnded && call.sequence != null) {
            // Its later commands may not have moved yet, and would be executed without this one.
            call.sequence.breakOff();
        }
        if (undecided.decrementAndGet() == 0) {
            continueInNextSession();
        }
        if (!moves && outcome != null) {
            call.result.complete(outcome);
        }
    }

    private synchronized void continueInNextSession() {
        SessionCore next = forNextSession.isEmpty() ? null : current();
        if (next == null) {
            return;
        }
        // Without this count, an executor that runs tasks in place would enter this method again for each command.
        undecided.incrementAndGet();
        while (!forNextSession.isEmpty()) {
            Call call = forNextSession.remove();
            if (!call.result.isDone()) {
                undecided.incrementAndGet();
                CompletableFuture<Outcome> sent =
                        next.submitIn(call.sequence, call.command, Duration.ofNanos(call.deadline - context.now()));
                CompletableFuture<?> unused = Futures.cancelling(sent, call.result);
                unused = sent.whenCompleteAsync((outcome, cancellation) -> decided(call, outcome), this::outsideLock);
            }
        }
        undecided.decrementAndGet();
    }

    /** A command may be refused at once, and its caller's callbacks may block. */
    private void outsideLock(Runnable completion) {
        if (Thread.holdsLock(this)) {
            context.deliver(completion);
        } else {
            completion.run();
        }
    }

    /** Null while a session that has ended may still refuse commands. */
    private @Nullable SessionCore current() {
        if (session == null || !session.usable()) {
            if (undecided.get() > 0) {
                return null;
            }
            session = table.start(
                    timeToLive.get(),
                    new SessionReceiver((number, event) -> event(event), code -> lost(), () -> !receivers.isEmpty()),
                    SessionCore.Use.ON_DEMAND);
            session.awaitsEvents = !receivers.isEmpty();
        }
        return session;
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
