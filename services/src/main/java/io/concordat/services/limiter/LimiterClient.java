package io.concordat.services.limiter;

import io.concordat.api.Group;
import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.ServiceCatalog.LimiterProvider;
import io.concordat.services.ServiceLink;
import io.concordat.services.limiter.LimiterMessages.LimiterReply;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Listed;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The client of the rate limiter. The group decides each call here, which costs a round trip; {@link #local} decides in
 * nanoseconds. Futures fail with {@link OutcomeException} when the group refused or gave no answer in time. As
 * thread-safe as its link.
 *
 * <pre>{@code
 * limiter.store("api/*", RateLimit.of(100, ofSeconds(1))).join();
 * if (!limiter.take("api/tenant-7", 1).join().allowed()) { ... }
 * }</pre>
 */
public final class LimiterClient {
    private final ServiceLink link;

    public LimiterClient(ServiceLink link) {
        this.link = link;
    }

    /** For the limiter that {@link io.concordat.services.Services} has mounted. */
    public static LimiterClient mounted(ServiceLink link) {
        return new LimiterClient(link.service(LimiterProvider.NAME));
    }

    /** For the limiter of a group with services, such as {@code main} of a cluster. */
    public static LimiterClient of(Group group) {
        return mounted(ServiceLink.of(group));
    }

    /** Takes {@code cost} tokens under the limit stored for this name, or none when there are too few. */
    public CompletableFuture<Decision> take(String name, long cost) {
        return take(name, cost, null);
    }

    /**
     * Takes {@code cost} tokens under {@code limit} instead of the stored limit. What was consumed under another limit
     * still counts.
     */
    public CompletableFuture<Decision> take(String name, long cost, @Nullable RateLimit limit) {
        return submit(new LimiterRequest.Take(Bytes.utf8(name), cost, limit)).thenApply(Decision.class::cast);
    }

    /** What {@link #take} would answer now. Takes and writes nothing. */
    public CompletableFuture<Decision> peek(String name, long cost, @Nullable RateLimit limit) {
        return query(new LimiterRequest.Peek(Bytes.utf8(name), cost, limit)).thenApply(Decision.class::cast);
    }

    /** Stores the limit of a name, or of all names that begin like {@code pattern} when it ends in {@code *}. */
    public CompletableFuture<Void> store(String pattern, RateLimit limit) {
        return submit(new LimiterRequest.Store(Bytes.utf8(pattern), limit)).thenAccept(stored -> {});
    }

    public CompletableFuture<Void> remove(String pattern) {
        return submit(new LimiterRequest.Store(Bytes.utf8(pattern), null)).thenAccept(stored -> {});
    }

    /** Limits and names in use that begin with {@code prefix}; {@code after} is empty, or the last entry's cursor. */
    public CompletableFuture<Listed> list(String prefix, Bytes after) {
        return query(new LimiterRequest.ListLimits(Bytes.utf8(prefix), after)).thenApply(Listed.class::cast);
    }

    /** Decisions in this process, for names that begin with {@code prefix}. Close it when it is no longer used. */
    public LocalLimiter local(String prefix) {
        return LocalLimiter.start(this, prefix);
    }

    CompletableFuture<LimiterReply> submit(LimiterRequest request) {
        return link.submit(request.encode()).thenApply(LimiterClient::reply);
    }

    private CompletableFuture<LimiterReply> query(LimiterRequest request) {
        return link.query(request.encode()).thenApply(LimiterClient::reply);
    }

    private static LimiterReply reply(Outcome outcome) {
        try {
            LimiterReply reply = LimiterReply.decode(outcome.orThrow());
            if (reply instanceof LimiterReply.Refused refused) {
                throw new OutcomeException(new Outcome.Refused(
                        refused.code().name(), refused.code().meaning()));
            }
            return reply;
        } catch (MalformedException e) {
            throw new OutcomeException(new Outcome.Unknown("malformed reply of the rate limiter: " + e.getMessage()));
        }
    }
}
