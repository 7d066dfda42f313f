package io.concordat.services.limiter;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.ClusterTime;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.services.internal.NameLimit;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides in this process, from tokens that were reserved in advance. A decision costs one atomic subtraction. One
 * request to the group renews the tokens of many names.
 *
 * <p>Reserved tokens count against the limit from the moment the group grants them, so that all clients together never
 * exceed it. A reservation ends by cluster time. The client stops using it earlier: it measures from before the request
 * was sent, allows for a clock that is 1 % slow, and subtracts the time that a Byzantine primary could gain. The tokens
 * of a crashed client count as spent when its reservation ends.
 *
 * <p>The size of a reservation follows demand. When tokens run out although the group may have more, a call waits for
 * the next grant; when the group has none, it is refused at once. Thread-safe.
 */
public final class LocalLimiter implements AutoCloseable {
    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** Clocks differ by 1 %, and a Byzantine primary can gain half a second once. */
    private static final long USABLE_NANOS = TTL_NANOS / 100 * 98 - ClusterTime.SURPLUS_NANOS;

    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MAX_ROUND_NANOS = TTL_NANOS / 4;
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** If the group has no tokens, calls are refused until it has the next one, within these bounds. */
    private static final long MIN_PAUSE = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long MAX_PAUSE = TimeUnit.SECONDS.toNanos(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_IN_FLIGHT = 4;
    /** A name that was not used during so many renewals in a row, one about every second, is given up. */
    private static final int MAX_UNUSED_RENEWALS = 5;

    private final LimiterClient client;
    private final String prefix;
    private final Bytes holder;
    private final ConcurrentHashMap<String, Share> shares = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Share> due = new ConcurrentLinkedQueue<>();
    private final AtomicLong inFlight = new AtomicLong();
    private final LongSupplier clock;
    private final Thread renewer;
    private long swept;
    private volatile boolean closed;
    /** When the group has last answered, or when the oldest unanswered request was sent if that was later. */
    private volatile long silentSince;

    private final AtomicLong users = new AtomicLong(1);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    /** Starts a limiter with a thread that renews its tokens. */
    static LocalLimiter start(LimiterClient client, String prefix) {
        byte[] random = new byte[LimiterRequest.HOLDER_BYTES];
        new SecureRandom().nextBytes(random);
        LocalLimiter limiter = new LocalLimiter(client, prefix, Bytes.wrap(random), System::nanoTime);
        limiter.renewer.start();
        return limiter;
    }

    /** {@code holder}: random and different for each one. The caller must call {@link #step} again and again. */
    LocalLimiter(LimiterClient client, String prefix, Bytes holder, LongSupplier clock) {
        this.client = client;
        this.prefix = prefix;
        this.holder = holder;
        this.clock = clock;
        this.swept = clock.getAsLong();
        this.renewer = new OwnedThreads().create("concordat-limiter", this::renewAll);
    }

    /**
     * Takes one token of {@code name}; false when the limit is reached or the group gives no answer within a second.
     * Also false after {@link #close}, and if an interrupted thread would have to wait.
     */
    public boolean tryTake(String name) {
        return tryTake(name, 1);
    }

    public boolean tryTake(String name, long cost) {
        if (cost < 1) {
            throw new IllegalArgumentException("a cost is at least 1, not " + cost);
        }
        if (closed) {
            return false;
        }
        Share share = share(name);
        return share.spend(cost) || share.awaitMore(cost);
    }

    private Share share(String name) {
        Share share = shares.get(name);
        return share == null ? shares.computeIfAbsent(name, Share::new) : share;
    }

    /** As {@link #tryTake} with one token, but never waits: null where that would wait for the next grant. */
    @Nullable
    Boolean decideNow(String name) {
        Share share = share(name);
        if (share.spend(1)) {
            return true;
        }
        if (clock.getAsLong() - share.exhaustedUntil < 0) {
            return false;
        }
        share.needed(1);
        CompletableFuture<Void> unused = share.askForMore();
        return null;
    }

    /** How old the tokens of {@code name} are, in nanoseconds. */
    long age(String name) {
        return clock.getAsLong() - share(name).renewedAt;
    }

    /**
     * Gives unused tokens back and waits for the answer, for two seconds at most. A {@linkplain LimiterClient#shared
     * shared} limiter does so when its last user closes it.
     */
    @Override
    public void close() {
        if (users.decrementAndGet() <= 0) {
            CompletableFuture<Void> unused = stop();
            Uninterruptibly.join(CLOSE_TIMEOUT, renewer);
        }
    }

    /** Returns false if the limiter is closed. */
    boolean addUser() {
        return !closed && users.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    /** Closes it for all users, without waiting. */
    CompletableFuture<Void> stop() {
        closed = true;
        LockSupport.unpark(renewer);
        return stopped;
    }

    CompletableFuture<Void> stopped() {
        return stopped;
    }

    /** The tokens of one name. */
    private final class Share {
        private final String key;
        private final Bytes name;
        private final AtomicLong tokens = new AtomicLong();
        private volatile long usableUntil = clock.getAsLong();
        /** Calls are refused until then, because the group had no tokens. */
        private volatile long exhaustedUntil = usableUntil;
        /** Completed when the answer to a renewal arrives; null while none is requested. */
        private volatile @Nullable CompletableFuture<Void> renewal;
        /** With fewer tokens than this, a renewal is requested. */
        private volatile long low;

        /** The tokens are too old to use. They are kept, so that the next request can give them back. */
        private volatile boolean lapsed;

        private volatile boolean noLimit;
        /** The highest cost of a call that waits. */
        private long needed;

        /** The group has tokens, but too many clients hold some already. */
        private volatile boolean full;

        private int unusedRenewals;
        private long granted;
        private long wanted = 1;
        private long renewedAt = usableUntil;
        /** For how long a request asks for tokens, twice over. */
        private long roundNanos = ROUND_NANOS;

        Share(String name) {
            this.key = name;
            this.name = Bytes.utf8(prefix + name);
            NameLimit limit = client.nameLimit();
            if (!limit.allows(this.name)) {
                throw new IllegalArgumentException(limit.explain(ErrorCode.MALFORMED, this.name));
            }
        }

        boolean spend(long cost) {
            if (lapsed) {
                return false;
            }
            // Subtracting first and correcting later would create tokens when a renewal sets them in between.
            long had = tokens.get();
            while (had >= cost && !tokens.compareAndSet(had, had - cost)) {
                had = tokens.get();
            }
            if (had < cost) {
                return false;
            }
            long left = had - cost;
            // Read after the subtraction: a thread that was suspended in between must not use a token that has
            // ended.
            long remaining = usableUntil - clock.getAsLong();
            if (left < low || remaining < USABLE_NANOS / 2) {
                askForMore();
            }
            return remaining > 0;
        }

        boolean awaitMore(long cost) {
            long deadline = clock.getAsLong() + WAIT_NANOS;
            while (!closed) {
                if (noLimit) {
                    throw new IllegalStateException("no limit is stored for '" + name.toUtf8()
                            + "': store one for this name or a prefix with LimiterClient.store or `concordat"
                            + " limit set`");
                }
                long now = clock.getAsLong();
                if (inFlight.get() > 0 && now - silentSince > WAIT_NANOS) {
                    // In an outage, waiting callers would use up the threads of their program.
                    return false;
                }
                if (full) {
                    return takeAtGroup(cost, deadline - now);
                }
                if (now - exhaustedUntil < 0 || now - deadline >= 0) {
                    return false;
                }
                needed(cost);
                if (!answered(askForMore(), deadline - now)) {
                    return false;
                }
                if (spend(cost)) {
                    return true;
                }
                if (granted == 0) {
                    // After a failure, so that a request that always fails does not load the group.
                    LockSupport.parkNanos(this, MIN_PAUSE);
                }
            }
            return false;
        }

        private boolean takeAtGroup(long cost, long nanos) {
            CompletableFuture<Decision> decision = client.take(prefix + key, cost);
            boolean allowed = answered(decision, nanos) && decision.join().allowed();
            decision.cancel(false);
            return allowed;
        }

        private static boolean answered(CompletableFuture<?> request, long nanos) {
            try {
                request.get(nanos, TimeUnit.NANOSECONDS);
                return true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException | TimeoutException e) {
                return false;
            }
        }

        private synchronized void needed(long cost) {
            needed = Math.max(needed, cost);
            wanted = Math.max(wanted, cost);
        }

        private CompletableFuture<Void> askForMore() {
            CompletableFuture<Void> running = renewal;
            if (running != null) {
                return running;
            }
            synchronized (this) {
                running = renewal;
                if (running == null) {
                    running = new CompletableFuture<>();
                    renewal = running;
                    due.add(this);
                    LockSupport.unpark(renewer);
                }
                return running;
            }
        }

        /** The next request: for twice the tokens that a round has used on average since the last answer. */
        synchronized Renew.Share request(long now) {
            long returned = now - usableUntil >= 0 ? tokens.getAndSet(0) : 0;
            long holds = tokens.get();
            long spent = Math.max(0, granted - holds - returned);
            unusedRenewals = spent == 0 ? unusedRenewals + 1 : 0;
            double rounds = Math.max(1.0, (double) (now - renewedAt) / roundNanos);
            wanted = Math.max(wanted, (long) (2 * spent / rounds) + 1);
            return new Renew.Share(name, holds, returned, wanted, null);
        }

        synchronized void renewed(Renew.Share request, Renewed.Granted grant, long sentAt) {
            if (grant.kept() == request.holds()) {
                tokens.addAndGet(grant.added());
            } else {
                // The earlier reservation has ended, so its tokens are no longer valid.
                tokens.set(grant.added());
            }
            granted = grant.kept() + grant.added();
            usableUntil = sentAt + USABLE_NANOS;
            renewedAt = sentAt;
            low = granted / 2;
            long now = clock.getAsLong();
            lapsed = now - usableUntil >= 0;
            // Over a long distance the tokens must last until the next answer.
            roundNanos = Math.max(ROUND_NANOS, Math.min(MAX_ROUND_NANOS, 2 * (now - sentAt)));
            noLimit = grant.retryAfterNanos() < 0;
            // A call that came after the request was sent asks again.
            boolean enough = granted >= Math.max(1, Math.min(needed, request.wanted()));
            full = granted == 0 && grant.retryAfterNanos() == 0;
            needed = 0;
            exhaustedUntil = enough ? now : now + Math.max(MIN_PAUSE, Math.min(MAX_PAUSE, grant.retryAfterNanos()));
            // Demand may have fallen; the next request raises it again when it has not.
            wanted = Math.max(1, request.wanted() / 2);
            answered();
        }

        /** There is no answer. The tokens are not used any more; the group counts them as spent. */
        synchronized void lost() {
            tokens.set(0);
            granted = 0;
            answered();
        }

        private synchronized void answered() {
            CompletableFuture<Void> done = renewal;
            renewal = null;
            if (done != null) {
                done.complete(null);
            }
        }

        synchronized void checkAge(long now) {
            lapsed = now - usableUntil >= 0;
        }

        /** Whether it is worth renewing before the next use, which would wait for tokens otherwise. */
        synchronized boolean inUse() {
            return !noLimit && unusedRenewals < MAX_UNUSED_RENEWALS;
        }

        /** Removes the unused tokens and returns the request that gives them back; null if it is busy or has none. */
        synchronized Renew.@Nullable Share giveBack() {
            if (renewal != null) {
                return null;
            }
            long unused = tokens.getAndSet(0);
            granted = 0;
            return unused > 0 ? new Renew.Share(name, 0, unused, 0, null) : null;
        }
    }

    private void renewAll() {
        while (!closed) {
            long pause = step();
            if (pause > 0) {
                LockSupport.parkNanos(this, pause);
            }
        }
        long deadline = clock.getAsLong() + WAIT_NANOS;
        // Renewals in flight bring further tokens.
        while (inFlight.get() > 0 && clock.getAsLong() - deadline < 0) {
            LockSupport.parkNanos(this, MIN_PAUSE);
        }
        due.forEach(Share::answered);
        Futures.await(giveBack(shares.values()), Duration.ofNanos(deadline - clock.getAsLong()));
        stopped.complete(null);
    }

    /** Sends what is due. Returns after how many nanoseconds to call it again. */
    long step() {
        long now = clock.getAsLong();
        if (now - swept > USABLE_NANOS / 8) {
            sweep(now);
            swept = now;
        }
        if (due.isEmpty() || inFlight.get() >= MAX_IN_FLIGHT) {
            return due.isEmpty() ? ROUND_NANOS : MIN_PAUSE / 5;
        }
        renewSome(now);
        return 0;
    }

    private void renewSome(long now) {
        List<Share> some = new ArrayList<>();
        List<Renew.Share> requests = new ArrayList<>();
        while (some.size() < LimiterRequest.MAX_RENEWALS && !due.isEmpty()) {
            Share share = due.remove();
            some.add(share);
            requests.add(share.request(now));
        }
        if (inFlight.get() == 0) {
            silentSince = now;
        }
        inFlight.incrementAndGet();
        client.submit(new Renew(holder, TTL_NANOS, requests)).whenComplete((reply, failure) -> {
            if (failure == null) {
                silentSince = clock.getAsLong();
            }
            for (int i = 0; i < some.size(); i++) {
                if (reply instanceof Renewed renewed && renewed.grants().size() == some.size()) {
                    some.get(i).renewed(requests.get(i), renewed.grants().get(i), now);
                } else {
                    some.get(i).lost();
                }
            }
            inFlight.decrementAndGet();
            LockSupport.unpark(renewer);
        });
    }

    /** Renews reservations that are about to end, and returns those of names that were not used for some seconds. */
    private void sweep(long now) {
        List<Share> unused = new ArrayList<>();
        for (Share share : shares.values()) {
            if (now - share.usableUntil + USABLE_NANOS / 2 > 0) {
                share.checkAge(now);
                if (share.inUse()) {
                    share.askForMore();
                } else {
                    unused.add(share);
                }
            }
        }
        CompletableFuture<Void> unusedAnswer = giveBack(unused);
    }

    private CompletableFuture<Void> giveBack(Collection<Share> unused) {
        List<Renew.Share> returned = new ArrayList<>();
        for (Share share : unused) {
            shares.remove(share.key, share);
            Renew.Share rest = share.giveBack();
            if (rest != null) {
                returned.add(rest);
            }
        }
        List<CompletableFuture<LimiterReply>> answers = new ArrayList<>();
        for (int from = 0; from < returned.size(); from += LimiterRequest.MAX_RENEWALS) {
            int to = Math.min(returned.size(), from + LimiterRequest.MAX_RENEWALS);
            answers.add(client.submit(new Renew(holder, TTL_NANOS, List.copyOf(returned.subList(from, to)))));
        }
        return Futures.all(answers);
    }
}
