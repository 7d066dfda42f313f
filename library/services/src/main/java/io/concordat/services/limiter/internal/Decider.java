package io.concordat.services.limiter.internal;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Futures;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Setback;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.Suspensions;
import io.concordat.services.ServiceLink;
import io.concordat.services.internal.NameLimit;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.Take;
import io.concordat.services.limiter.Verdict;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A local limiter without its thread and without waiting, so that it also runs in virtual time. A call is decided from
 * reserved {@link LocalTokens} if they cover it, and by the group otherwise. Thread-safe; one thread calls
 * {@link #step}.
 */
public final class Decider {
    /** A caller need not wait longer: the group then counts as unreachable. */
    public static final long PATIENCE_NANOS = WatchedLink.SILENCE_NANOS;

    private static final long SWEEP_NANOS = LocalTokens.USABLE_NANOS / 8;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_WHILE_WARMING_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** Names that are used only once must not multiply the renewals without a bound. */
    private static final int MAX_WARMING_NAMES = 20_000;

    private final WatchedLink link;
    private final Supplier<NameLimit> nameLimit;
    private final String prefix;
    private final LongSupplier clock;
    private final Renewer renewer;
    private final ConcurrentHashMap<String, LocalTokens> names = new ConcurrentHashMap<>();
    private long swept;
    private volatile long newNameAt;
    private volatile boolean closed;

    /**
     * Starts nothing.
     *
     * @param holder random, and different for each decider
     * @param host its suspensions count as time, because reservations end meanwhile
     * @param wake is called when {@link #step} has work; it must not block
     */
    public Decider(ServiceLink link, String prefix, Bytes holder, Clock host, Runnable wake) {
        Suspensions suspensions = new Suspensions(host);
        this.clock = () -> suspensions.leaseNanos(host);
        this.link = new WatchedLink(link, clock);
        this.nameLimit = () -> NameLimit.of(link);
        this.prefix = prefix;
        this.renewer = new Renewer(this.link, holder, clock, wake, nameLimit);
        this.swept = clock.getAsLong();
        this.newNameAt = swept;
    }

    /** Null if the group must decide: see {@link #ask}. */
    public @Nullable Verdict decideHere(String name, long cost) {
        if (closed) {
            return Verdict.UNAVAILABLE;
        }
        LocalTokens tokens = tokens(name);
        long now = clock.getAsLong();
        if (tokens.spend(cost, now)) {
            return Verdict.ADMITTED;
        }
        if (link.inOutage(now)) {
            // Waiting callers would use up the threads of their program.
            return unanswered(name);
        }
        return tokens.refuses(cost, now) ? Verdict.OVER_LIMIT : null;
    }

    /** The verdict for a call that got no answer in time. Throws if the last answer was a lasting refusal. */
    public Verdict unanswered(String name) {
        LocalTokens tokens = tokens(name);
        Outcome.Refused own = tokens.denial();
        if (own != null) {
            tokens.denied(own, clock.getAsLong());
        }
        RuntimeException denial = denial(tokens);
        if (denial != null) {
            throw denial;
        }
        return Verdict.UNAVAILABLE;
    }

    /** Null unless the name is refused for good. As an outage, that would admit every call under InOutage.ADMIT. */
    private @Nullable RuntimeException denial(LocalTokens tokens) {
        Outcome.Refused own = tokens.denial();
        Outcome.Refused refusal = own != null ? own : link.denial();
        if (!nameLimit.get().allows(tokens.name)) {
            return wrongName(tokens.name);
        } else if (refusal != null && refusal.code().equals(ErrorCode.NO_LIMIT.name())) {
            return new IllegalStateException("no limit is stored for '" + tokens.name.toUtf8()
                    + "': store one for this name or a prefix with LimiterClient.store or `concordat limit set`");
        }
        return refusal == null ? null : new OutcomeException(refusal);
    }

    private LocalTokens tokens(String name) {
        LocalTokens known = names.get(name);
        return known != null ? known : names.computeIfAbsent(name, this::newTokens);
    }

    private LocalTokens newTokens(String name) {
        Bytes whole = Bytes.utf8(prefix + name);
        if (!nameLimit.get().allows(whole)) {
            throw wrongName(whole);
        }
        long now = clock.getAsLong();
        newNameAt = now;
        return new LocalTokens(whole, now, renewer::add);
    }

    private IllegalArgumentException wrongName(Bytes whole) {
        return new IllegalArgumentException(nameLimit.get().explain(ErrorCode.MALFORMED, whole));
    }

    /**
     * Fails with {@link IllegalStateException} if the name has no limit, with {@link IllegalArgumentException} if it
     * has become too long, and with {@link OutcomeException} for any other lasting refusal. Cancel it to give up.
     */
    public CompletableFuture<Verdict> ask(String name, long cost) {
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        take(tokens(name), cost, verdict, true);
        return verdict;
    }

    private void take(LocalTokens tokens, long cost, CompletableFuture<Verdict> verdict, boolean first) {
        if (verdict.isDone()) {
            return;
        }
        long sentAt = clock.getAsLong();
        tokens.refusals.sent();
        CompletableFuture<Outcome> call = link.submit(new Take(tokens.name, cost, null).encode());
        CompletableFuture<?> unused = call.whenComplete((outcome, cancelled) -> {
            LimiterReply reply = cancelled == null ? Renewer.reply(outcome) : null;
            if (reply instanceof Decision decision) {
                tokens.refusals.decided(cost, decision, sentAt);
            }
            tokens.refusals.ended();
            if (!(reply instanceof Decision decision)) {
                undecided(tokens, cancelled == null ? lastingIn(outcome, reply) : null, verdict);
                return;
            }
            CompletableFuture<Void> earlierRenewal = tokens.renewed();
            if (!closed) {
                tokens.decided(cost, decision, clock.getAsLong());
            }
            if (decision.allowed() || !first || decision.retryAfterNanos() < 0) {
                verdict.complete(decision.allowed() ? Verdict.ADMITTED : Verdict.OVER_LIMIT);
            } else {
                Futures.whenDone(earlierRenewal, () -> refused(tokens, cost, decision, verdict));
            }
        });
        CompletableFuture<Verdict> unusedSame = Futures.cancelling(call, verdict);
    }

    /** The tokens that the group lacked may be reserved for this very process. */
    private void refused(LocalTokens tokens, long cost, Decision decision, CompletableFuture<Verdict> verdict) {
        if (verdict.isDone()) {
            return;
        }
        long now = clock.getAsLong();
        if (tokens.spend(cost, now)) {
            verdict.complete(Verdict.ADMITTED);
        } else if (tokens.held() + decision.remaining() >= cost) {
            // If a renewal is in flight, the tokens go back with the one after it.
            CompletableFuture<Void> returned = tokens.giveBack(now).thenCompose(ended -> tokens.renewed());
            Futures.whenDone(returned, () -> take(tokens, cost, verdict, false));
        } else {
            verdict.complete(Verdict.OVER_LIMIT);
        }
    }

    /** A refusal comes from the group, or in a reply of the limiter. */
    private static Outcome.@Nullable Refused lastingIn(Outcome outcome, @Nullable LimiterReply reply) {
        return Setback.lastingIn(
                reply instanceof LimiterReply.Refused no
                        ? new Outcome.Refused(no.code().name(), no.code().meaning())
                        : outcome);
    }

    private void undecided(LocalTokens tokens, Outcome.@Nullable Refused lasting, CompletableFuture<Verdict> verdict) {
        if (lasting != null) {
            tokens.denied(lasting, clock.getAsLong());
        }
        RuntimeException denial = denial(tokens);
        if (denial != null) {
            verdict.completeExceptionally(denial);
        } else {
            verdict.complete(Verdict.UNAVAILABLE);
        }
    }

    /** Sends what is due. Returns after how many nanoseconds to call it again, unless it is woken earlier. */
    public long step() {
        long now = clock.getAsLong();
        // The group refuses a name that has become too long, so its reservation can only expire.
        NameLimit limit = nameLimit.get();
        if (closed) {
            names.values().removeIf(tokens -> {
                CompletableFuture<Void> unused = tokens.giveBack(now);
                return tokens.retire() || !limit.allows(tokens.name);
            });
        } else if (now - swept > SWEEP_NANOS) {
            swept = now;
            // A caller that waits for each new name returns late to the earlier ones. If those were given back
            // meanwhile, it would stay slow for ever.
            boolean warming = now - newNameAt < PATIENCE_NANOS && names.size() <= MAX_WARMING_NAMES;
            long idleNanos = warming ? IDLE_WHILE_WARMING_NANOS : IDLE_NANOS;
            names.values().removeIf(tokens -> !limit.allows(tokens.name) || tokens.maintain(now, idleNanos));
        }
        boolean sent = renewer.sendSome(clock.getAsLong());
        // While names are in use, an outage is noticed before a caller has to wait for it.
        if (!closed && (!names.isEmpty() || link.inOutage(now)) && link.needsProbe(now)) {
            renewer.probe();
        }
        return sent ? 0 : LocalTokens.ROUND_NANOS;
    }

    /** Admits nothing more. Further steps give the unused tokens back. */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** After {@link #close}: whether the group has all unused tokens. */
    public boolean hasGivenBack() {
        return names.isEmpty();
    }
}
