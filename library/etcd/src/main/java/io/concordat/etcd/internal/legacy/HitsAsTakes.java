package io.concordat.etcd.internal.legacy;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.error.ErrorCode;
import io.concordat.services.ServiceLink;
import io.concordat.services.internal.NameLimit;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.HitsReply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides {@link Hits} also in a cluster before engine revision 4, which refuses them as malformed. There they become
 * plain takes: a refused charge does not count, a refund changes nothing, and a pattern is only a prefix. Thread-safe.
 */
public final class HitsAsTakes {
    /** So long the cluster is assumed to keep its revision. Otherwise each decision would be two writes. */
    private static final long ASSUMED_NANOS = 1_000_000_000;

    private final ServiceLink link;
    private final LimiterClient limiter;
    private final StoredLimits stored;
    private volatile long oldUntil = System.nanoTime();

    public HitsAsTakes(ServiceLink link) {
        this.link = link;
        this.limiter = new LimiterClient(link);
        this.stored = new StoredLimits(link);
    }

    /** The result of {@code present}, unless the cluster does not know the command. */
    public CompletableFuture<HitsReply> unless(Hits hits, Function<Hits, CompletableFuture<HitsReply>> present) {
        if (System.nanoTime() - oldUntil < 0) {
            return take(hits);
        }
        return present.apply(hits).exceptionallyCompose(thrown -> {
            if (!isRefusal(thrown, ErrorCode.MALFORMED)) {
                return CompletableFuture.failedFuture(thrown);
            }
            oldUntil = System.nanoTime() + ASSUMED_NANOS;
            return take(hits);
        });
    }

    private CompletableFuture<HitsReply> take(Hits hits) {
        String name =
                Hits.shortened(hits.descriptor(), NameLimit.of(link).bytes()).toUtf8();
        RateLimit given = hits.limit();
        var decided = limiter.take(name, hits.kind() == Hits.Kind.REFUND ? 0 : hits.tokens(), given);
        if (given == null) {
            return decided.thenCompose(
                    decision -> stored.of(name).thenApply(limit -> new HitsReply(decision, limit.orElse(null))));
        }
        return decided.thenApply(decision -> new HitsReply(decision, given))
                .exceptionallyCompose(thrown -> isRefusal(thrown, ErrorCode.WRONG_IDENTITY)
                        ? take(new Hits(hits.kind(), hits.descriptor(), hits.tokens(), null))
                        : CompletableFuture.failedFuture(thrown));
    }

    private static boolean isRefusal(Throwable thrown, ErrorCode code) {
        return thrown.getCause() instanceof OutcomeException failed
                && failed.outcome() instanceof Outcome.Refused refused
                && refused.code().equals(code.name());
    }
}
