package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.services.ServiceLink;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LimiterMessages;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.Verdict;
import io.concordat.services.limiter.internal.Decider;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.HitsReply;
import io.concordat.simulation.internal.invariants.RateAdmissions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A program that asks for more than its rate limits permit, through the production local limiter and with calls to the
 * cluster. It also changes the limits.
 */
public final class SimulatedLimiterClient {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Its burst is large enough for reservations. */
    private static final Limited WIDE = new Limited("wide/a", "wide/*", new RateLimit(8, SECOND, 48));

    private static final Limited NARROW = new Limited("narrow", "narrow", new RateLimit(1, SECOND, 3));

    /** Each client has a name of its own below this one, and one request at a time. */
    private static final Limited REPORTED =
            new Limited("envoy/path=/,user=", "envoy/path=*,user=*", new RateLimit(1, 2 * SECOND, 8));

    private static final int MOST_REPORTED = 8;

    /** Anything may happen to the limits of this name, so its admissions are not judged. */
    private static final String FREE = "free/a";

    private final RateAdmissions admissions;
    private final Clock clock;
    private final RandomSource random;
    private final ServiceLink link;
    private final LimiterClient remote;
    private final Decider local;
    private final String reportedName;
    private @Nullable ClientSession session;
    private long nextAt;
    private boolean reporting;

    /** {@code limit} is stored under {@code pattern}, at times with half of its rate. */
    private record Limited(String name, String pattern, RateLimit limit) {}

    public SimulatedLimiterClient(ClientCore client, RateAdmissions admissions) {
        this.admissions = admissions;
        this.clock = client.runtime().clock();
        this.random = client.runtime().random().split();
        this.nextAt = clock.monotonicNanos();
        this.link = ServiceLink.of(this::submit, this::submit).service(LimiterMessages.SERVICE);
        Bytes holder =
                new ByteWriter(16).u64(random.nextLong()).u64(random.nextLong()).toBytes();
        this.reportedName = REPORTED.name() + holder.toHex();
        this.remote = new LimiterClient(link);
        this.local = new Decider(link, "", holder, clock, () -> {});
    }

    private CompletableFuture<Outcome> submit(Bytes command) {
        ClientSession open = session;
        return open == null
                ? CompletableFuture.completedFuture(new Outcome.Refused("NO_SESSION", "not open yet"))
                : open.submit(command, TIMEOUT);
    }

    /** Called often. A program that is {@code idle} sends nothing, so its reservations end in the cluster. */
    public void step(boolean idle, @Nullable ClientSession current) {
        session = idle ? null : current;
        if (session == null) {
            return;
        }
        long unusedPause = local.step();
        if (clock.monotonicNanos() - nextAt >= 0) {
            nextAt = clock.monotonicNanos() + random.between(10, random.chance(0.02) ? 3_000 : 150) * MILLI;
            act();
        }
    }

    private void act() {
        Limited limited = random.chance(0.85) ? WIDE : NARROW;
        int percent = random.below(100);
        if (percent < 75) {
            decideLocally(limited, random.between(1, 3));
        } else if (percent < 80) {
            reportAfterwards();
        } else if (percent < 85) {
            take(limited, random.between(0, random.chance(0.1) ? 20 : 3));
        } else if (percent < 90) {
            store(limited);
        } else {
            CompletableFuture<?> unused = anythingElse();
        }
    }

    private void decideLocally(Limited limited, long cost) {
        Runnable admitted = admissions.asks(limited.name(), cost, limited.limit());
        CompletableFuture<Verdict> verdict = verdict(limited.name(), cost);
        CompletableFuture<?> unused = verdict.whenComplete((decided, noLimit) -> {
            if (decided == Verdict.ADMITTED) {
                admitted.run();
            } else if (noLimit != null) {
                store(limited);
            }
        });
    }

    private CompletableFuture<Verdict> verdict(String name, long cost) {
        try {
            Verdict here = local.decideHere(name, cost);
            return here == null ? local.ask(name, cost) : CompletableFuture.completedFuture(here);
        } catch (IllegalStateException
                | OutcomeException refused) { // In an outage, the limiter repeats its last lasting refusal.
            return CompletableFuture.failedFuture(refused);
        }
    }

    private void take(Limited limited, long cost) {
        Runnable admitted = admissions.asks(limited.name(), cost, limited.limit());
        CompletableFuture<?> unused = remote.take(limited.name(), cost).thenAccept(decision -> {
            if (decision.allowed()) {
                admitted.run();
            }
        });
    }

    /** As Envoy: asks whether a token is left, and reports the cost when the request is over. */
    private void reportAfterwards() {
        if (reporting) {
            return;
        }
        reporting = true;
        long cost = random.between(1, MOST_REPORTED);
        // One request can overdraw the bucket, and that much is forgiven whenever the bucket has filled.
        RateLimit stored = REPORTED.limit();
        RateLimit bound = new RateLimit(2 * stored.rate(), stored.perNanos(), stored.burst() + MOST_REPORTED);
        Runnable admitted = admissions.asks(reportedName, cost, bound);
        CompletableFuture<?> unused = hits(Hits.Kind.TAKE, 0)
                .thenCompose(check -> check.decision().allowed()
                        ? hits(Hits.Kind.CHARGE, cost).thenRun(admitted)
                        : CompletableFuture.completedFuture(null))
                .whenComplete((done, noLimit) -> {
                    reporting = false;
                    if (noLimit != null) {
                        CompletableFuture<?> unusedStore = remote.store(REPORTED.pattern(), stored);
                    }
                });
    }

    private CompletableFuture<HitsReply> hits(Hits.Kind kind, long tokens) {
        return link.submit(new Hits(kind, Bytes.utf8(reportedName), tokens, null).encode())
                .thenApply(HitsReply::of);
    }

    private void store(Limited limited) {
        RateLimit most = limited.limit();
        CompletableFuture<?> unused = remote.store(
                limited.pattern(), new RateLimit(most.rate(), most.perNanos() * random.between(1, 2), most.burst()));
    }

    private CompletableFuture<?> anythingElse() {
        RateLimit limit = new RateLimit(random.between(1, 3), SECOND, 1 + 20L * random.below(3));
        String pattern = random.chance(0.5) ? FREE : "free/*";
        return switch (random.below(7)) {
            case 0 -> remote.store(pattern, limit);
            case 1 -> remote.remove(pattern);
            case 2 -> remote.peek(FREE, 1, null);
            case 3 -> remote.list("", Bytes.EMPTY);
            case 4 -> remote.take(FREE, 1);
            default -> remote.take(FREE, random.between(1, 10), limit);
        };
    }
}
