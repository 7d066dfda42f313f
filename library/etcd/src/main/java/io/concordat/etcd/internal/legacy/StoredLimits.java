package io.concordat.etcd.internal.legacy;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.ServiceLink;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest.ListLimits;
import io.concordat.services.limiter.RateLimit;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A copy of the limiter's stored limits, about a second old. Envoy wants to know which limit applied, and a decision
 * does not say it. Thread-safe.
 */
final class StoredLimits {
    private static final long FRESH_NANOS = 1_000_000_000;

    private final ServiceLink limiter;
    private volatile Map<String, RateLimit> known = Map.of();
    private CompletableFuture<Map<String, RateLimit>> reading = CompletableFuture.completedFuture(Map.of());
    private long readAt = System.nanoTime() - FRESH_NANOS;

    StoredLimits(ServiceLink limiter) {
        this.limiter = limiter;
    }

    /** For a name that is known to have a limit. Waits only if the copy lacks it. */
    CompletableFuture<Optional<RateLimit>> of(String name) {
        Optional<RateLimit> found = find(known, name);
        CompletableFuture<Map<String, RateLimit>> newer = refresh(found.isEmpty());
        return found.isPresent()
                ? CompletableFuture.completedFuture(found)
                : newer.handle((limits, error) -> limits == null ? found : find(limits, name));
    }

    private synchronized CompletableFuture<Map<String, RateLimit>> refresh(boolean needed) {
        long now = System.nanoTime();
        if (reading.isDone() && (needed || now - readAt >= FRESH_NANOS)) {
            readAt = now;
            reading = read(Bytes.EMPTY, new HashMap<>()).thenApply(all -> known = all);
        }
        return reading;
    }

    /** The list has the stored limits first, then the names in use. */
    private CompletableFuture<Map<String, RateLimit>> read(Bytes after, Map<String, RateLimit> into) {
        return limiter.query(new ListLimits(Bytes.EMPTY, after).encode()).thenCompose(outcome -> {
            Listed page = listed(outcome);
            Bytes last = after;
            for (Listed.Entry entry : page.entries()) {
                if (entry.used()) {
                    return CompletableFuture.completedFuture(into);
                }
                into.put(entry.name().toUtf8(), entry.limit());
                last = entry.cursor();
            }
            return page.more() ? read(last, into) : CompletableFuture.completedFuture(into);
        });
    }

    private static Listed listed(Outcome outcome) {
        try {
            return (Listed) LimiterReply.decode(outcome.orThrow());
        } catch (MalformedException e) {
            throw new OutcomeException(new Outcome.Unknown("malformed list of limits: " + e.getMessage()));
        }
    }

    /** The limit of the name, else that of the longest pattern. */
    private static Optional<RateLimit> find(Map<String, RateLimit> limits, String name) {
        RateLimit limit = limits.get(name);
        for (int length = name.length(); limit == null && length >= 0; length--) {
            limit = limits.get(name.substring(0, length) + "*");
        }
        return Optional.ofNullable(limit);
    }
}
