package io.concordat.services.lock;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.Waiting;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Suspensions;
import io.concordat.services.ServiceLink;
import io.concordat.services.Services;
import io.concordat.services.lock.LockMessages.LockCommand;
import io.concordat.services.lock.LockMessages.LockEvent;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The session of a lock client with its leases and waiting acquisitions. Thread-safe. */
final class LockSession implements SessionListener, Waiting {
    /** Bounds {@code early}, where events of abandoned acquisitions remain. */
    private static final int MAX_EARLY = 10_000;

    private static final Bytes PREFIX = Services.prefix(LockMessages.SERVICE);

    /** How long listeners may take to stop their work before a lost lock is handed on. */
    private static final Duration GRACE = Duration.ofMillis(500);

    /** Timers stand still during a suspension, so the end of one is only noticed by looking at the clock. */
    private static final Duration CLOCK_CHECK = Duration.ofMillis(100);

    private final ServiceContext context;
    private final Clock clock;
    private final LockOptions options;
    private final Suspensions suspensions;
    private final Map<Holding, HoldLease> leases = new LinkedHashMap<>();
    private final Map<Long, Consumer<LockEvent>> waiting = new LinkedHashMap<>();
    /** Events that came before the reply with their ticket. */
    private final Map<Long, LockEvent> early = new LinkedHashMap<>();

    private final AtomicLong acquisitions = new AtomicLong();
    private final AtomicInteger undecided = new AtomicInteger();

    private final ClientSession session;
    /** The local time until which the session certainly lasts. */
    private long lastsUntil = Long.MIN_VALUE;

    private boolean checksClock;
    private volatile boolean ended;
    private volatile boolean refused;

    record Holding(Bytes name, Bytes label) {}

    LockSession(ClientCore cluster, LockOptions options) {
        this.context = ServiceContext.of(cluster);
        this.clock = cluster.runtime().clock();
        this.options = options;
        this.suspensions = new Suspensions(clock);
        this.session = context.startSession(options.session(), this);
    }

    ClientSession session() {
        return session;
    }

    ServiceContext context() {
        return context;
    }

    boolean ended() {
        return ended || !session.usable();
    }

    synchronized boolean holdsLocks() {
        return !leases.isEmpty();
    }

    long nextAcquisition() {
        return acquisitions.incrementAndGet();
    }

    /** Until {@code result} is done, the client checks that it still listens to the leader. Holders renew anyway. */
    void waitsFor(CompletableFuture<?> result) {
        undecided.incrementAndGet();
        Futures.whenDone(result, undecided::decrementAndGet);
    }

    @Override
    public boolean waits() {
        return undecided.get() > 0;
    }

    /** The lease to ask for. */
    Duration askedTtl() {
        return options.ttl();
    }

    /** The options that fit the session which the cluster has granted. */
    LockOptions options() {
        return options.inSession(session.timeToLive());
    }

    /** The local time of leases, which includes suspensions. */
    long now() {
        return suspensions.leaseNanos(clock);
    }

    /** Call it before sending the command that brings the lease. */
    LeaseStart leaseStart() {
        return new LeaseStart(now(), options.drift(), context.surplusFromNow());
    }

    Loop.Timer after(Duration delay, Runnable task) {
        return afterNanos(Durations.nanos(delay), task);
    }

    Loop.Timer afterNanos(long delay, Runnable task) {
        return context.schedule(delay, task);
    }

    /** Fails with {@link LockFailedException} if the command was not executed, or may not have been. */
    CompletableFuture<LockReply> send(LockCommand command, Duration timeout) {
        return send(command, timeout, timeout);
    }

    /** {@code inOutage}: as in {@link ServiceContext#submit}. Cancelling drops a command that is not sent yet. */
    CompletableFuture<LockReply> send(LockCommand command, Duration timeout, Duration inOutage) {
        LeaseStart sent = leaseStart();
        Function<Bytes, CompletableFuture<Outcome>> submit = bytes -> command instanceof LockCommand.Renew
                ? context.submitRenewal(session, bytes, timeout)
                : context.submit(session, bytes, timeout, inOutage);
        ServiceLink way = ServiceLink.of(submit, submit).service(LockMessages.SERVICE);
        return Futures.map(way.submit(LockMessages.encode(command, Bytes.EMPTY)), outcome -> {
            LockReply reply = read(outcome, LockMessages::decodeReply, ErrorCode.TIMEOUT);
            long until = sent.plus(session.timeToLive().toNanos());
            synchronized (this) {
                lastsUntil = Math.max(lastsUntil, until);
            }
            return reply;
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
        throw new LockFailedException(unknown, "the outcome is unknown: " + ((Outcome.Unknown) outcome).message());
    }

    /** The local time until which no other owner can get a lock that had this deadline at {@code clusterNanos}. */
    long safe(LeaseStart start, long clusterNanos, long deadline) {
        long own = deadline == Long.MAX_VALUE ? Long.MAX_VALUE : start.plus(deadline - clusterNanos);
        synchronized (this) {
            return Math.min(own, lastsUntil);
        }
    }

    /** The lease of a granted hold, which all acquisitions of one owner share; null after the end of the session. */
    @Nullable
    synchronized HoldLease lease(Bytes name, LockOwner owner, long fence) {
        if (ended) {
            return null;
        }
        Holding key = new Holding(name, owner.label());
        HoldLease known = leases.get(key);
        if (known != null && known.fence() == fence) {
            return known;
        }
        HoldLease fresh = new HoldLease(this, name, owner, fence);
        leases.put(key, fresh);
        if (!checksClock) {
            checksClock = true;
            checkClockLater(suspensions.lostNanos());
        }
        return fresh;
    }

    private void checkClockLater(long lostBefore) {
        after(CLOCK_CHECK, () -> checkClock(lostBefore));
    }

    private void checkClock(long lostBefore) {
        long unusedNow = now();
        long lost = suspensions.lostNanos();
        List<HoldLease> shortened;
        synchronized (this) {
            shortened = lost == lostBefore ? List.of() : List.copyOf(leases.values());
            checksClock = !leases.isEmpty();
            if (checksClock) {
                checkClockLater(lost);
            }
        }
        shortened.forEach(HoldLease::shortened);
    }

    synchronized void remove(HoldLease lease) {
        leases.remove(lease.key(), lease);
    }

    void lost(HoldLease lease) {
        CompletableFuture<Void> unused = report(lease);
    }

    /** Completes when the listeners have returned. */
    private CompletableFuture<Void> report(HoldLease lease) {
        remove(lease);
        List<Runnable> listeners = lease.markLost();
        if (listeners == null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> reported = Futures.all(listeners.stream()
                .map(listener -> CompletableFuture.runAsync(() -> lease.call(listener), context::deliver))
                .toList());
        afterGrace(reported, () -> lease.releaseCommands().forEach(this::quietly));
        return reported;
    }

    /** Runs {@code then} when {@code stopped} completes, or after a short time if the code of a user blocks. */
    void afterGrace(CompletableFuture<Void> stopped, Runnable then) {
        CompletableFuture<Void> bounded = stopped.copy();
        Loop.Timer timer = after(GRACE, () -> bounded.complete(null));
        Futures.whenDone(bounded, () -> {
            timer.cancel();
            then.run();
        });
    }

    /** Sends a command that undoes something, for as long as the session lasts, without waiting. */
    void quietly(LockCommand command) {
        if (!ended) {
            CompletableFuture<?> unused = send(command, Durations.LONGEST);
        }
    }

    /** Returns the event of {@code ticket} if it is there. Otherwise {@code acquisition} will receive it. */
    @Nullable
    synchronized LockEvent await(long ticket, Consumer<LockEvent> acquisition) {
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
            HoldLease lease;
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
        Consumer<LockEvent> acquisition;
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
            acquisition.accept(decoded);
        }
    }

    @Override
    public void lost(String code) {
        refused = code.equals(ErrorCode.WRONG_IDENTITY.name()) || code.equals(ErrorCode.WRONG_CLUSTER.name());
        CompletableFuture<Void> unused = end();
    }

    /** What a waiter can do after this session has ended; empty if it may simply try again. */
    String adviceAfterEnd() {
        return refused
                ? "The members refuse this client. Check its key; after a restore or a recovery, connect again with"
                        + " the new cluster.toml."
                : "";
    }

    /** Loses all locks and ends all waits. Completes when the listeners have returned. */
    CompletableFuture<Void> end() {
        List<HoldLease> held;
        Map<Long, Consumer<LockEvent>> waited;
        synchronized (this) {
            ended = true;
            held = List.copyOf(leases.values());
            waited = new LinkedHashMap<>(waiting);
            waiting.clear();
        }
        waited.forEach(
                (ticket, acquisition) -> acquisition.accept(new LockEvent.GaveUp(ticket, 0, LockEvent.Why.OWNER_GONE)));
        return Futures.all(held.stream().map(this::report).toList());
    }
}
