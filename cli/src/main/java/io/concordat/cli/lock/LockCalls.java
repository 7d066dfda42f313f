package io.concordat.cli.lock;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.services.ServiceLink;
import io.concordat.services.Services;
import io.concordat.services.lock.LockMessages;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Sends lock commands in a session of its own, in the name of any owner under the same client key. Thread-safe. */
public final class LockCalls implements SessionListener {
    private static final Bytes PREFIX = Services.prefix(LockMessages.SERVICE);

    private final Duration timeout;
    private final long deadline;
    private final CompletableFuture<ClientSession> opening;
    private final Map<Long, CompletableFuture<LockEvent>> events = new ConcurrentHashMap<>();
    private @Nullable String lost;

    /** {@code expiry}: after so long without a command, the session ends. */
    public LockCalls(ClientCore client, Duration expiry, Duration timeout) {
        this.timeout = timeout;
        this.deadline = System.nanoTime() + timeout.toNanos();
        this.opening = client.openSession(expiry, timeout, this);
    }

    public ClientSession session() {
        return ClientOptions.awaitRead(opening, timeout);
    }

    /** The reply to one command, within the timeout that began with this object. */
    LockReply ask(LockCommand command) {
        session();
        Duration left = Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime()));
        return ClientOptions.await(submit(command, Bytes.EMPTY, left), left);
    }

    /** {@code payload} is carried along and ignored. Fails when the group did not execute the command. */
    public CompletableFuture<LockReply> submit(LockCommand command, Bytes payload, Duration within) {
        return opening.thenCompose(
                        session -> ServiceLink.of(c -> session.submit(c, within), q -> session.submit(q, within))
                                .service(LockMessages.SERVICE)
                                .submit(LockMessages.encode(command, payload)))
                .thenApply(outcome -> {
                    try {
                        return LockMessages.decodeReply(outcome.orThrow());
                    } catch (MalformedException e) {
                        throw new CommandFailed(
                                ErrorCode.INTERNAL, "malformed reply of the lock service: " + e.getMessage(), "");
                    }
                });
    }

    /** How the wait in the queue ends; fails when the session is lost. */
    public synchronized CompletableFuture<LockEvent> event(long ticket) {
        CompletableFuture<LockEvent> event = events.computeIfAbsent(ticket, t -> new CompletableFuture<>());
        if (lost != null) {
            event.completeExceptionally(new CommandFailed(ErrorCode.SESSION_UNKNOWN, lost, ""));
        }
        return event.whenComplete((result, failure) -> events.remove(ticket));
    }

    @Override
    public void event(long number, Bytes event) {
        try {
            LockEvent decoded = LockMessages.decodeEvent(Services.rest(event, PREFIX));
            if (decoded instanceof LockEvent.Granted granted) {
                ended(granted.ticket(), decoded);
            } else if (decoded instanceof LockEvent.GaveUp gaveUp) {
                ended(gaveUp.ticket(), decoded);
            }
        } catch (MalformedException e) {
            lost("malformed event of the lock service: " + e.getMessage());
        }
    }

    /** Kept until it is asked for. */
    private void ended(long ticket, LockEvent event) {
        events.computeIfAbsent(ticket, t -> new CompletableFuture<>()).complete(event);
    }

    @Override
    public synchronized void lost(String code) {
        lost = code;
        events.keySet().forEach(this::event);
    }

    /** Ends the session, and with it what it still waits for. */
    void close() {
        close(opening);
    }

    static void close(@Nullable CompletableFuture<ClientSession> session) {
        if (session != null && session.isDone() && !session.isCompletedExceptionally()) {
            ClientOptions.close(session.join());
        }
    }

    /** The error of a reply that grants nothing. */
    static CommandFailed failure(LockReply reply, String name) {
        if (reply instanceof LockReply.Deadlock deadlock) {
            return CommandFailed.deadlock(deadlock.cycle());
        }
        if (reply instanceof LockReply.Refused refused) {
            String why = refused.code() == ErrorCode.MALFORMED
                    ? "The request is not valid. Its name has "
                            + Bytes.utf8(name).length()
                            + " bytes, but the length must be from 1 to limits.name-bytes ("
                            + Limits.DEFAULTS.nameBytes() + " by default)."
                    : refused.code().meaning();
            return new CommandFailed(refused.code(), why + " Lock: " + name, "");
        }
        return new CommandFailed(ErrorCode.INTERNAL, "an unexpected reply: " + reply, "");
    }

    static Map<String, Object> object(LockOwner owner) {
        return Json.object(
                "session", owner.session().toHex(), "owner", owner.label().toUtf8());
    }

    /** The owner that {@code --session} names. */
    static LockOwner owner(String session) {
        if (!session.matches("\\p{XDigit}{32}")) {
            throw CommandFailed.usage(
                    "'" + session + "' is not the id of a session", "32 hex digits, as acquire prints them");
        }
        return new LockOwner(Bytes.fromHex(session), Bytes.EMPTY);
    }

    /** How, and how long to wait: mixed into acquire and run. */
    static final class LockMode {
        @Option(
                names = "--wait",
                paramLabel = "TIME",
                description = "How long to wait for the lock (default: for ever; 0s: try once).")
        @Nullable
        Duration wait;

        @Option(names = "--shared", description = "Take the lock as a reader, together with other readers.")
        private boolean shared;

        @Option(names = "--permits", paramLabel = "N", description = "Take N permits of a semaphore. Needs --of.")
        private @Nullable Integer permits;

        @Option(names = "--of", paramLabel = "M", description = "The semaphore's size, the same for all its users.")
        private @Nullable Integer of;

        LockNeed need() {
            if ((permits == null) != (of == null) || shared && permits != null) {
                throw CommandFailed.usage(
                        "these lock modes cannot be combined", "--shared, or --permits N --of M, or neither");
            }
            if (permits == null || of == null) {
                return shared ? LockNeed.SHARED : LockNeed.EXCLUSIVE;
            }
            if (permits < 1 || permits > of) {
                throw CommandFailed.usage(permits + " permits of " + of, "1 <= N <= M");
            }
            return LockNeed.permits(permits, of);
        }
    }
}
