package io.concordat.services.lock;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.services.ServiceCatalog.LockProvider;
import io.concordat.services.ServiceLink;
import io.concordat.services.Services;
import io.concordat.services.lock.HeldLock.Lease;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The session of a lock client with its leases and waiting acquisitions. Thread-safe. */
final class LockSession implements ClientSession.Listener {
    /** Bounds {@code early}, where events of abandoned acquisitions remain. */
    private static final int MAX_EARLY = 10_000;

    private static final Bytes PREFIX = Services.prefix(LockProvider.NAME);

    private final LockClient client;
    private final ClusterTimeEstimate time;
    private final Map<Holding, Lease> leases = new LinkedHashMap<>();
    private final Map<Long, Acquisition> waiting = new LinkedHashMap<>();
    /** Events that came before the reply with their ticket. */
    private final Map<Long, LockEvent> early = new LinkedHashMap<>();

    private final AtomicLong acquisitions = new AtomicLong();

    private @Nullable ClientSession session;
    private long lastAnswered = Long.MIN_VALUE;
    private volatile boolean ended;

    record Holding(Bytes name, Bytes label) {}

    /** {@code sent}: the local time before the command was sent. */
    record Answered(LockReply reply, long sent) {}

    LockSession(LockClient client) {
        this.client = client;
        this.time = new ClusterTimeEstimate(client.options().drift(), client.surplusNanos());
    }

    synchronized void opened(ClientSession as) {
        session = as;
    }

    synchronized ClientSession session() {
        ClientSession open = session;
        if (open == null) {
            throw new IllegalStateException("the session is not open yet");
        }
        return open;
    }

    boolean ended() {
        return ended;
    }

    LockOptions options() {
        return client.options();
    }

    long now() {
        return client.clock().monotonicNanos();
    }

    Loop.Timer after(Duration delay, Runnable task) {
        return afterNanos(delay.toNanos(), task);
    }

    Loop.Timer afterNanos(long delay, Runnable task) {
        return client.loop().schedule(delay, task);
    }

    /** Fails with {@link LockFailedException} if the command was not executed, or may not have been. */
    CompletableFuture<Answered> send(LockCommand command, Duration timeout) {
        long sent = now();
        ClientSession open = session();
        ServiceLink way = ServiceLink.of(bytes -> open.submit(bytes, timeout), bytes -> open.submit(bytes, timeout))
                .service(LockProvider.NAME);
        return way.submit(LockMessages.encode(command, Bytes.EMPTY)).thenApply(outcome -> {
            LockReply reply = read(outcome, LockMessages::decodeReply, ErrorCode.TIMEOUT);
            synchronized (this) {
                time.sample(sent, reply.clusterNanos());
                lastAnswered = Math.max(lastAnswered, sent);
            }
            return new Answered(reply, sent);
        });
    }

    interface Decoder<T> {
        T decode(Bytes reply) throws MalformedException;
    }

    /** Returns the reply; throws {@link LockFailedException} if there is none, with {@code unknown} for no answer. */
    static <T> T read(Outcome outcome, Decoder<T> decoder, ErrorCode unknown) {
        if (outcome instanceof Outcome.Reply reply) {
            try {
                return decoder.decode(reply.bytes());
            } catch (MalformedException e) {
                throw new LockFailedException(
                        ErrorCode.INTERNAL, "malformed reply of the lock service: " + e.getMessage());
            }
        }
        if (outcome instanceof Outcome.Refused refused) {
            throw new LockFailedException(ErrorCode.of(refused.code()).orElse(ErrorCode.INTERNAL), refused.message());
        }
        throw new LockFailedException(unknown, outcome.toString());
    }

    /** The local time until which no other owner can get a lock whose hold has this deadline. */
    long safe(long deadline) {
        synchronized (this) {
            long own = deadline == Long.MAX_VALUE ? Long.MAX_VALUE : time.before(deadline);
            long session = lastAnswered == Long.MIN_VALUE
                    ? Long.MIN_VALUE
                    : lastAnswered + time.shortened(options().session().toNanos());
            return Math.min(own, session);
        }
    }

    /** The lease of a granted hold, which all acquisitions of one owner share; null after the end of the session. */
    @Nullable
    synchronized Lease lease(Bytes name, LockOwner owner, long fence) {
        if (ended) {
            return null;
        }
        Holding key = new Holding(name, owner.label());
        Lease known = leases.get(key);
        if (known != null && known.fence() == fence) {
            return known;
        }
        Lease fresh = new Lease(this, name, owner, fence);
        leases.put(key, fresh);
        return fresh;
    }

    synchronized void remove(Lease lease) {
        leases.remove(lease.key(), lease);
    }

    void lost(Lease lease) {
        remove(lease);
        if (lease.markLost() && !ended) {
            lease.releaseCommands().forEach(this::quietly);
        }
    }

    /** Sends a command without waiting. If it is lost, the session or the hold ends at its deadline. */
    void quietly(LockCommand command) {
        send(command, options().session()).exceptionally(failure -> new Answered(new LockReply.Seen(0), 0));
    }

    /** Returns the event of {@code ticket} if it is there. Otherwise {@code acquisition} will receive it. */
    @Nullable
    synchronized LockEvent await(long ticket, Acquisition acquisition) {
        LockEvent event = early.remove(ticket);
        if (event == null && ended) {
            return new LockEvent.GaveUp(ticket, 0, LockEvent.Why.OWNER_GONE);
        }
        if (event == null) {
            waiting.put(ticket, acquisition);
        }
        return event;
    }

    synchronized void awaitNoMore(long ticket) {
        waiting.remove(ticket);
    }

    @Override
    public void event(long number, Bytes event) {
        LockEvent decoded;
        try {
            if (!PREFIX.equals(Services.prefixOf(event))) {
                return;
            }
            decoded = LockMessages.decodeEvent(Services.rest(event, PREFIX));
        } catch (MalformedException e) {
            return;
        }
        if (decoded instanceof LockEvent.Lost lost) {
            Lease lease;
            synchronized (this) {
                lease = leases.get(new Holding(lost.name(), lost.label()));
            }
            if (lease != null && lease.fence() == lost.fence()) {
                lost(lease);
            }
            return;
        }
        long ticket =
                decoded instanceof LockEvent.Granted granted ? granted.ticket() : ((LockEvent.GaveUp) decoded).ticket();
        Acquisition acquisition;
        synchronized (this) {
            acquisition = waiting.remove(ticket);
            if (acquisition == null) {
                early.put(ticket, decoded);
                if (early.size() > MAX_EARLY) {
                    early.remove(early.keySet().iterator().next());
                }
            }
        }
        if (acquisition != null) {
            acquisition.received(decoded);
        }
    }

    @Override
    public void lost(String code) {
        List<Lease> held;
        List<Acquisition> waited;
        synchronized (this) {
            ended = true;
            held = List.copyOf(leases.values());
            waited = List.copyOf(waiting.values());
            waiting.clear();
        }
        held.forEach(this::lost);
        waited.forEach(acquisition -> acquisition.sessionLost(code));
    }

    /**
     * Converts a deadline in cluster time to a time of the local monotonic clock that is certainly before it.
     *
     * <p>Cluster time is not faster than real time. If a command was sent at s and executed at cluster time c, cluster
     * time d is not before s + (d - c), minus the drift of the clocks. With PBFT, a Byzantine primary can gain a fixed
     * surplus once, which is subtracted too. The latest of all these bounds counts.
     */
    static final class ClusterTimeEstimate {
        private final double pace;
        private final long surplus;
        private double best = Double.NEGATIVE_INFINITY;
        private long origin;
        private boolean known;

        ClusterTimeEstimate(double drift, long surplusNanos) {
            this.pace = 1 - drift;
            this.surplus = surplusNanos;
        }

        void sample(long sentNanos, long clusterNanos) {
            if (!known) {
                origin = sentNanos;
                known = true;
            }
            best = Math.max(best, (sentNanos - origin) - clusterNanos * pace);
        }

        /** {@link Long#MIN_VALUE} before the first sample. */
        long before(long clusterDeadline) {
            return known ? origin + (long) Math.floor(best + clusterDeadline * pace) - surplus : Long.MIN_VALUE;
        }

        /** The least local time in which {@code nanos} of cluster time pass. */
        long shortened(long nanos) {
            return (long) (nanos * pace) - surplus;
        }
    }

    /** One attempt to acquire a lock. An acquisition that is cancelled, or whose outcome is unknown, is undone. */
    static final class Acquisition {
        /** How long the answer to a cancelled wait may take. */
        private static final Duration CANCEL_TIMEOUT = Duration.ofMillis(500);

        private static final String ENDED = "the owner's session has ended";

        private final LockSession session;
        private final LockRequest request;
        private final LockOwner owner;
        private final long number;
        private final CompletableFuture<HeldLock> result;
        private long began;
        private long ticket;
        private boolean withdrawn;
        private Loop.@Nullable Timer timeout;

        /** {@code result}: cancelling it leaves the queue. */
        Acquisition(LockSession session, LockRequest request, LockOwner owner, CompletableFuture<HeldLock> result) {
            this.session = session;
            this.request = request;
            this.owner = owner;
            this.number = session.acquisitions.incrementAndGet();
            this.result = result;
        }

        void start() {
            began = session.now();
            Duration wait = request.timeout();
            LockCommand.Acquire command = new LockCommand.Acquire(
                    request.key(),
                    owner,
                    request.need(),
                    session.options().ttl().toNanos(),
                    wait == null ? LockCommand.FOR_EVER : nanos(wait),
                    number);
            session.send(command, session.options().timeout()).whenComplete((answer, failure) -> {
                if (failure != null) {
                    notSent(failure instanceof CompletionException ? failure.getCause() : failure);
                } else {
                    answered(answer);
                }
            });
            result.whenComplete((held, failure) -> {
                if (result.isCancelled()) {
                    withdraw();
                }
            });
        }

        private static long nanos(Duration wait) {
            return wait.compareTo(Duration.ofNanos(LockCommand.LONGEST)) < 0 ? wait.toNanos() : LockCommand.LONGEST;
        }

        private void notSent(@Nullable Throwable failure) {
            if (failure instanceof LockFailedException e && e.code().outcome() == ErrorCode.Outcome.UNKNOWN) {
                session.quietly(new LockCommand.Abandon(request.key(), owner, number));
            }
            fail(failure == null ? new LockFailedException(ErrorCode.INTERNAL, "no answer") : failure);
        }

        private void answered(LockSession.Answered answer) {
            LockReply reply = answer.reply();
            if (reply instanceof LockReply.Held held) {
                granted(held.fence(), held.holds(), session.safe(held.deadline()));
            } else if (reply instanceof LockReply.Deadlock deadlock) {
                fail(new LockFailedException(deadlock.cycle()));
            } else if (reply instanceof LockReply.Refused refused) {
                fail(new LockFailedException(refused.code(), refused.code().meaning() + " (" + request.name() + ")"));
            } else if (reply instanceof LockReply.Queued queued) {
                queued(queued.ticket());
            } else {
                fail(new LockFailedException(ErrorCode.INTERNAL, "an acquisition was answered by " + reply));
            }
        }

        private void queued(long number) {
            ticket = number;
            LockEvent early = session.await(number, this);
            if (early != null) {
                received(early);
                return;
            }
            Duration wait = request.timeout();
            if (result.isDone()) {
                withdraw();
            } else if (wait != null) {
                long left = nanos(wait) - (session.now() - began);
                timeout = session.afterNanos(Math.max(0, left), this::timedOut);
            }
        }

        private void timedOut() {
            if (!result.isDone()) {
                withdraw();
                session.after(
                        CANCEL_TIMEOUT, () -> fail(new LockFailedException(ErrorCode.LOCK_BUSY, "no answer in time")));
            }
        }

        private void withdraw() {
            if (withdrawn || ticket == 0) {
                return;
            }
            withdrawn = true;
            session.send(
                            new LockCommand.Cancel(request.key(), ticket),
                            session.options().session())
                    .whenComplete((answer, failure) -> {
                        if (failure == null && answer.reply() instanceof LockReply.Released) {
                            session.awaitNoMore(ticket);
                            busy();
                        }
                    });
        }

        private void busy() {
            fail(new LockFailedException(
                    ErrorCode.LOCK_BUSY, request.name() + " was not free within " + request.timeout()));
        }

        void received(LockEvent event) {
            Loop.Timer timer = timeout;
            if (timer != null) {
                timer.cancel();
            }
            if (event instanceof LockEvent.Granted granted) {
                granted(granted.fence(), granted.holds(), session.safe(granted.deadline()));
            } else if (event instanceof LockEvent.GaveUp gaveUp && gaveUp.why() == LockEvent.Why.OWNER_GONE) {
                sessionLost(ENDED);
            } else {
                busy();
            }
        }

        void sessionLost(String why) {
            fail(new LockFailedException(ErrorCode.SESSION_UNKNOWN, why));
        }

        private void granted(long fence, int holds, long safeUntil) {
            long half = session.options().ttl().toNanos() / 2;
            if (safeUntil - session.now() > half) {
                take(fence, holds, safeUntil);
                return;
            }
            // The grant may be old, so that little of the lease is left. A renewal makes it certain.
            session.send(
                            new LockCommand.Renew(request.key(), owner, fence, 0),
                            session.options().timeout())
                    .whenComplete((answer, failure) -> {
                        if (failure == null && answer.reply() instanceof LockReply.Held held) {
                            take(fence, holds, session.safe(held.deadline()));
                            return;
                        }
                        session.quietly(new LockCommand.Release(request.key(), owner, fence, number));
                        fail(new LockFailedException(
                                ErrorCode.LOCK_LOST, request.name() + " was lost before it was taken"));
                    });
        }

        private void take(long fence, int holds, long safeUntil) {
            Lease lease;
            do {
                lease = session.lease(request.key(), owner, fence);
                if (lease == null) {
                    sessionLost(ENDED);
                    return;
                }
            } while (!lease.acquired(number, safeUntil));
            HeldLock held = new HeldLock(lease, number, holds);
            if (!result.complete(held)) {
                held.releaseAsync();
            }
        }

        private void fail(Throwable failure) {
            result.completeExceptionally(failure);
        }
    }
}
