package io.concordat.services.limiter.internal;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.protocol.ClusterTime;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Renewed.Granted;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Renew;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tokens that the group has reserved of one name for this process, and how many it asks for next. One renewal is in
 * flight at a time. Thread-safe; spending takes no lock.
 *
 * <p>A reservation ends by cluster time. The client stops using it earlier: it measures from before the request was
 * sent, allows for clocks that are slewed, and subtracts the time that a Byzantine primary could gain.
 */
final class LocalTokens {
    static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(2);
    static final long USABLE_NANOS = (long) ((TTL_NANOS - ClusterTime.SURPLUS_NANOS) * (1 - ClusterTime.LEASE_MARGIN));
    static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long MAX_ROUND_NANOS = TTL_NANOS / 4;
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_WANTED = 1L << 60;
    /** Without leases, a few clients could reserve all of a smaller burst. */
    private static final long SMALL_BURST = 128;

    final Bytes name;
    final RefusalBudget refusals = new RefusalBudget();

    private final Consumer<LocalTokens> due;
    private final AtomicLong tokens = new AtomicLong();
    private volatile long usableUntil;
    /** With so few tokens, a renewal is requested. */
    private volatile long low;
    /** Completed when the renewal has ended; null while none is requested. */
    private volatile @Nullable CompletableFuture<Void> renewal;
    /** Calls request no renewal before this time, because the last one has brought nothing. */
    private volatile long pausedUntil;
    /** The last renewal has emptied the bucket. */
    private volatile boolean drained;

    /** The lasting refusal of this name, until the group decides a call again. */
    private volatile Outcome.@Nullable Refused denial;

    /** The size of the reservation at the group. */
    private long granted;
    /** A request that may or may not have been executed. */
    private Renew.@Nullable Share inDoubt;

    private boolean givingBack;
    private boolean retired;
    /** Tokens of calls that the group had to decide, since the last request. */
    private long missed;
    /** The most tokens that a decision has shown: the burst is not smaller. */
    private long mostRemaining;

    private long wanted = 1;
    private long usedAt;
    private long askedAt;
    private long sentAt;
    /** For how long a request asks for tokens, twice over. */
    private long roundNanos = ROUND_NANOS;

    /** {@code due}: is given this when it needs a renewal, and must then call {@link #request} once. */
    LocalTokens(Bytes name, long now, Consumer<LocalTokens> due) {
        this.name = name;
        this.due = due;
        this.usableUntil = now;
        this.pausedUntil = now;
        this.usedAt = now;
        this.sentAt = now;
    }

    boolean spend(long cost, long now) {
        if (usableUntil - now <= 0) {
            return false;
        }
        // Subtracting first and correcting later would create tokens when a renewal sets them in between.
        long had = tokens.get();
        while (had >= cost && !tokens.compareAndSet(had, had - cost)) {
            had = tokens.get();
        }
        if (had >= cost && had - cost <= low) {
            askUnlessPaused(now);
        }
        return had >= cost;
    }

    /**
     * Whether a call without tokens is refused here. While demand exceeds the rate, renewals fetch the tokens that flow
     * in, and no caller waits for the group.
     */
    boolean refuses(long cost, long now) {
        if (drained && (renewal != null || now - pausedUntil < ROUND_NANOS)) {
            askUnlessPaused(now);
            return true;
        }
        return refusals.refuses(cost, now);
    }

    /** The group has decided a call. A reservation is requested if the name seems to have room for one. */
    synchronized void decided(long cost, Decision decision, long now) {
        usedAt = now;
        drained = false;
        denial = null;
        mostRemaining = Math.max(mostRemaining, decision.remaining());
        boolean large = cost > (mostRemaining + cost) / Lease.MIN_COSTS_IN_BURST;
        if (decision.retryAfterNanos() >= 0 && (!large || refusals.flooded())) {
            missed = Math.min(MAX_WANTED, missed + Math.min(cost, MAX_WANTED));
            askUnlessPaused(now);
        }
    }

    /** Each call that gets the refusal counts as a use, so that the name is not forgotten while it has callers. */
    synchronized void denied(Outcome.Refused refusal, long now) {
        usedAt = now;
        denial = refusal;
    }

    Outcome.@Nullable Refused denial() {
        return denial;
    }

    /** The unspent tokens, usable or not. */
    long held() {
        return tokens.get();
    }

    /** Completes when no renewal is in flight. */
    CompletableFuture<Void> renewed() {
        CompletableFuture<Void> running = renewal;
        return running == null ? CompletableFuture.completedFuture(null) : running;
    }

    /** Returns all unspent tokens with the next request. The result completes when the present renewal has ended. */
    synchronized CompletableFuture<Void> giveBack(long now) {
        givingBack = reserves() || renewal != null;
        if (reserves()) {
            ask(now);
        }
        return renewed();
    }

    private boolean reserves() {
        return granted > 0 || inDoubt != null;
    }

    /** Whether the group holds nothing for it any more. If so, it never asks again. */
    synchronized boolean retire() {
        retired |= !reserves() && renewal == null;
        return retired;
    }

    /** Renews a reservation before it ends, or returns one unused for {@code idleNanos}. True if it has retired. */
    synchronized boolean maintain(long now, long idleNanos) {
        if (now - usedAt > idleNanos && tokens.get() >= granted) {
            CompletableFuture<Void> unused = giveBack(now);
            return retire();
        }
        if (reserves() && (givingBack || inDoubt != null || usableUntil - now < USABLE_NANOS / 2)) {
            ask(now);
        }
        return false;
    }

    private void askUnlessPaused(long now) {
        if (renewal == null && now - pausedUntil >= 0) {
            ask(now);
        }
    }

    private synchronized void ask(long now) {
        if (renewal == null && !retired) {
            renewal = new CompletableFuture<>();
            askedAt = now;
            due.accept(this);
        }
    }

    /**
     * The next request: for twice the tokens that a round has used on average since the last one.
     *
     * @param lease false if the group grants whatever is asked, so that the client must leave tokens to others
     */
    synchronized Renew.Share request(long now, boolean lease) {
        double rounds = Math.max(1.0, (double) (now - sentAt) / roundNanos);
        sentAt = now;
        if (inDoubt != null) {
            // Changes nothing, and the answer shows the size of the reservation.
            return new Renew.Share(name, Long.MAX_VALUE, 0, 0, null);
        }
        long demand = Math.max(0, granted - tokens.get()) + missed;
        missed = 0;
        usedAt = demand > 0 ? now : usedAt;
        wanted = Math.min(MAX_WANTED, Math.max(drained ? wanted : wanted / 2, (long) (2.0 * demand / rounds) + 1));
        if (givingBack) {
            return new Renew.Share(name, 0, tokens.getAndSet(0), 0, null);
        }
        long asked = lease ? wanted : Math.min(wanted, mostRemaining < SMALL_BURST ? 0 : mostRemaining / 8);
        // A reservation that is too old to use may have ended.
        boolean usable = usableUntil - now > 0;
        long had = tokens.getAndUpdate(count -> usable ? toKeep(count, asked) : 0);
        long holds = usable ? toKeep(had, asked) : 0;
        return new Renew.Share(name, holds, had - holds, asked, null);
    }

    /** A surplus is returned by halves: demand may rise again. */
    private static long toKeep(long held, long wanted) {
        return Math.min(held, Math.max(2 * wanted, held / 2));
    }

    /** The group has executed {@code request}. Returns the future to complete, outside of this lock. */
    synchronized @Nullable CompletableFuture<Void> answered(Renew.Share request, Granted grant, long now) {
        long total = grant.kept() + grant.added();
        long holds = heldAt(request, grant);
        // What was spent while the request was in flight comes out of the new reservation.
        tokens.updateAndGet(count -> Math.max(0, count + total - holds));
        granted = total;
        inDoubt = null;
        low = total / 2;
        long retry = grant.retryAfterNanos();
        boolean recalled = retry < 0;
        usableUntil = recalled ? now : sentAt + USABLE_NANOS;
        // Over a long distance the tokens must last until the next answer.
        roundNanos = Math.max(ROUND_NANOS, Math.min(MAX_ROUND_NANOS, 2 * (now - askedAt)));
        boolean inDemand = usedAt == sentAt || now - usedAt < roundNanos;
        if (request.wanted() > 0 || recalled) {
            drained = retry > 0 && total < request.wanted() && (drained || (inDemand && grant.added() > 0));
        }
        pausedUntil = now + pause(grant);
        boolean gaveBack = request.holds() == 0 && request.wanted() == 0;
        // Other clients need the last tokens of a bucket.
        givingBack = (givingBack && !gaveBack) || recalled || (retry > 0 && !inDemand);
        givingBack &= reserves();
        CompletableFuture<Void> done = ended();
        if (givingBack) {
            ask(now);
        }
        return done;
    }

    /** The unspent tokens at the last report that the group has executed. */
    private long heldAt(Renew.Share request, Granted grant) {
        Renew.Share lost = inDoubt;
        if (lost == null) {
            return request.holds();
        }
        // The same size as before does not show whether the lost report counted, so its tokens are reported again.
        return grant.kept() == granted ? granted - lost.returned() : lost.holds();
    }

    private long pause(Granted grant) {
        if (grant.retryAfterNanos() < 0) {
            return MAX_PAUSE_NANOS;
        }
        if (drained) {
            return Math.max(MIN_PAUSE_NANOS, Math.min(MAX_PAUSE_NANOS, grant.retryAfterNanos()));
        }
        return grant.added() == 0 ? ROUND_NANOS : 0;
    }

    /** As {@link #answered}, for a request without a grant. {@code certain}: it was not executed. */
    synchronized @Nullable CompletableFuture<Void> failed(Renew.Share request, boolean certain, long now) {
        if (certain) {
            tokens.addAndGet(request.returned());
        } else if (inDoubt == null) {
            inDoubt = request;
        }
        drained = false;
        pausedUntil = now + ROUND_NANOS;
        return ended();
    }

    /** As {@link #answered}, after a lasting refusal. The reservation cannot even be returned, so it expires. */
    synchronized @Nullable CompletableFuture<Void> forfeit(Outcome.Refused refusal, long now) {
        denied(refusal, now);
        tokens.set(0);
        granted = 0;
        inDoubt = null;
        givingBack = false;
        drained = false;
        return ended();
    }

    /** {@code request} was not executed, and the caller will call {@link #request} again for the same renewal. */
    void takeBack(Renew.Share request) {
        tokens.addAndGet(request.returned());
    }

    private @Nullable CompletableFuture<Void> ended() {
        CompletableFuture<Void> done = renewal;
        renewal = null;
        return done;
    }
}
