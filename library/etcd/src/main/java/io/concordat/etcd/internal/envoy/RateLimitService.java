package io.concordat.etcd.internal.envoy;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.etcd.internal.exchange.RefusalLog;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.Envoy.Code;
import io.concordat.etcd.internal.wire.Envoy.DescriptorStatus;
import io.concordat.etcd.internal.wire.Envoy.RateLimitDescriptor;
import io.concordat.etcd.internal.wire.Envoy.RateLimitRequest;
import io.concordat.etcd.internal.wire.Envoy.RateLimitResponse;
import io.concordat.etcd.internal.wire.Envoy.Span;
import io.concordat.services.ServiceLink;
import io.concordat.services.limiter.LimiterMessages;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.Hits;
import io.concordat.services.limiter.internal.HitsReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Envoy's {@code ShouldRateLimit}. After an error Envoy usually admits the request, so nothing that its clients can
 * send may cause one. Thread-safe.
 */
public final class RateLimitService {
    private static final int MAX_DESCRIPTORS = 128;
    private static final Bytes MALFORMED = new LimiterMessages.LimiterReply.Refused(ErrorCode.MALFORMED).encode();
    private static final DescriptorStatus UNLIMITED =
            DescriptorStatus.newBuilder().setCode(Code.OK).build();

    private final ServiceLink limiter;
    private final RefusalLog log = new RefusalLog(
            LimiterMessages.SERVICE, "Envoy applies no limit to such calls, unless failure_mode_deny is set.");

    public RateLimitService(ServiceLink limiter) {
        this.limiter = limiter;
    }

    /** Throws {@link EtcdException} for a request that Envoy does not send. */
    public static void check(RateLimitRequest request) {
        if (request.getDomain().isEmpty()) {
            throw invalid("rate limit domain must not be empty");
        } else if (request.getDescriptorsCount() == 0) {
            throw invalid("rate limit descriptor list must not be empty");
        } else if (request.getDescriptorsCount() > MAX_DESCRIPTORS) {
            throw invalid("a request may have " + MAX_DESCRIPTORS + " descriptors");
        }
    }

    private static EtcdException invalid(String text) {
        return new EtcdException(EtcdException.INVALID_ARGUMENT, text);
    }

    /** One descriptor over its limit decides the request, also if others fail. */
    public CompletableFuture<RateLimitResponse> decide(RateLimitRequest request) {
        List<CompletableFuture<DescriptorStatus>> all = request.getDescriptorsList().stream()
                .map(descriptor -> CompletableFuture.completedFuture(descriptor).thenCompose(d -> decide(request, d)))
                .toList();
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)).handle((done, failure) -> {
            List<DescriptorStatus> statuses = all.stream()
                    .map(one -> one.isCompletedExceptionally() ? DescriptorStatus.getDefaultInstance() : one.join())
                    .toList();
            boolean over = statuses.stream().anyMatch(one -> one.getCode() == Code.OVER_LIMIT);
            if (failure != null && !over) {
                throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
            }
            return RateLimitResponse.newBuilder()
                    .setOverallCode(over ? Code.OVER_LIMIT : Code.OK)
                    .addAllStatuses(statuses)
                    .build();
        });
    }

    private CompletableFuture<DescriptorStatus> decide(RateLimitRequest request, RateLimitDescriptor descriptor) {
        if (descriptor.hasLimit() && descriptor.getLimit().getRequestsPerUnit() == 0) {
            // The limiter cannot express a limit that admits nothing.
            return CompletableFuture.completedFuture(DescriptorStatus.newBuilder()
                    .setCode(descriptor.getIsNegativeHits() ? Code.OK : Code.OVER_LIMIT)
                    .setCurrentLimit(Units.shown(descriptor.getLimit()))
                    .build());
        }
        Hits hits = hits(request, descriptor);
        return limiter.submit(hits.encode())
                .thenApply(outcome -> HitsReply.of(log.noted(demandingUpgrade(outcome))))
                .thenApply(reply -> status(reply, hits.limit(), descriptor))
                .exceptionallyCompose(thrown -> thrown.getCause() instanceof OutcomeException failed
                                && failed.outcome() instanceof Outcome.Refused refused
                                && refused.code().equals(ErrorCode.NO_LIMIT.name())
                        ? CompletableFuture.completedFuture(UNLIMITED)
                        : CompletableFuture.failedFuture(thrown));
    }

    /** This port sends only well-formed commands, so a limiter that calls one malformed does not know it yet. */
    private static Outcome demandingUpgrade(Outcome outcome) {
        return outcome instanceof Outcome.Reply && outcome.orThrow().equals(MALFORMED)
                ? new Outcome.Refused(
                        ErrorCode.WRONG_VERSION.name(),
                        "Envoy's calls need engine revision 4 or later; run `concordat upgrade`")
                : outcome;
    }

    /**
     * Envoy does not say whether it asks before a request or reports its cost afterwards, and it ignores the answer to
     * a report. So every call that names a cost is a charge.
     */
    private static Hits hits(RateLimitRequest request, RateLimitDescriptor descriptor) {
        long tokens = descriptor.hasHitsAddend()
                ? descriptor.getHitsAddend().getValue()
                : Math.max(1, Integer.toUnsignedLong(request.getHitsAddend()));
        boolean namesCost = descriptor.hasHitsAddend() ? tokens != 0 : tokens > 1;
        return new Hits(
                descriptor.getIsNegativeHits() ? Hits.Kind.REFUND : namesCost ? Hits.Kind.CHARGE : Hits.Kind.TAKE,
                Descriptors.name(request.getDomain(), descriptor),
                tokens < 0 ? Long.MAX_VALUE : tokens,
                descriptor.hasLimit() ? Units.limitOf(descriptor.getLimit()) : null);
    }

    private static DescriptorStatus status(HitsReply reply, @Nullable RateLimit given, RateLimitDescriptor descriptor) {
        Decision decision = reply.decision();
        Duration reset = Duration.ofNanos(decision.resetAfterNanos());
        DescriptorStatus.Builder status = DescriptorStatus.newBuilder()
                .setCode(decision.allowed() ? Code.OK : Code.OVER_LIMIT)
                .setLimitRemaining((int) Math.min(decision.remaining(), Units.MAX_COUNT))
                .setDurationUntilReset(
                        Span.newBuilder().setSeconds(reset.getSeconds()).setNanos(reset.getNano()));
        RateLimit applied = reply.limit();
        if (applied != null) {
            status.setCurrentLimit(applied.equals(given) ? Units.shown(descriptor.getLimit()) : Units.shown(applied));
        }
        return status.build();
    }
}
