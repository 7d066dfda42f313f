package io.concordat.etcd.internal.calls;

import io.concordat.api.Outcome;
import io.concordat.api.OutcomeException;
import io.concordat.error.ErrorCode;
import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.Envoy.Code;
import io.concordat.etcd.internal.wire.Envoy.DescriptorStatus;
import io.concordat.etcd.internal.wire.Envoy.Limit;
import io.concordat.etcd.internal.wire.Envoy.RateLimitDescriptor;
import io.concordat.etcd.internal.wire.Envoy.RateLimitRequest;
import io.concordat.etcd.internal.wire.Envoy.RateLimitResponse;
import io.concordat.etcd.internal.wire.Envoy.Span;
import io.concordat.etcd.internal.wire.Envoy.Unit;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LimiterMessages.LimiterReply.Decision;
import io.concordat.services.limiter.RateLimit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Envoy's {@code ShouldRateLimit}. Each descriptor is a name of the limiter: {@code DOMAIN/KEY=VALUE,KEY=VALUE}. */
final class RateLimitCall {
    private static final int MAX_DESCRIPTORS = 128;
    private static final long MAX_COUNT = 0xffff_ffffL;
    private static final List<Unit> UNITS =
            List.of(Unit.SECOND, Unit.MINUTE, Unit.HOUR, Unit.DAY, Unit.WEEK, Unit.MONTH, Unit.YEAR);

    private final LimiterClient limiter;
    private final StoredLimits stored;
    private final Availability availability;

    RateLimitCall(LimiterClient limiter, Availability availability) {
        this.limiter = limiter;
        this.stored = new StoredLimits(limiter);
        this.availability = availability;
    }

    private static Duration lengthOf(Unit unit) {
        return switch (unit) {
            case SECOND -> Duration.ofSeconds(1);
            case MINUTE -> Duration.ofMinutes(1);
            case HOUR -> Duration.ofHours(1);
            case DAY -> Duration.ofDays(1);
            case WEEK -> Duration.ofDays(7);
            case MONTH -> Duration.ofDays(30);
            case YEAR -> Duration.ofDays(365);
            case UNKNOWN_UNIT, UNRECOGNIZED -> throw invalid("the limit of a descriptor has no known unit");
        };
    }

    private static EtcdException invalid(String text) {
        return new EtcdException(EtcdException.INVALID_ARGUMENT, text);
    }

    CompletableFuture<RateLimitResponse> decide(RateLimitRequest request) {
        if (request.getDomain().isEmpty()) {
            throw invalid("rate limit domain must not be empty");
        } else if (request.getDescriptorsCount() == 0) {
            throw invalid("rate limit descriptor list must not be empty");
        } else if (request.getDescriptorsCount() > MAX_DESCRIPTORS) {
            throw invalid("a request may have " + MAX_DESCRIPTORS + " descriptors");
        }
        // Before any token is taken.
        request.getDescriptorsList().forEach(RateLimitCall::override);
        return availability.whenServing().thenCompose(serving -> {
            List<CompletableFuture<DescriptorStatus>> statuses = request.getDescriptorsList().stream()
                    .map(descriptor -> decide(request, descriptor))
                    .toList();
            return CompletableFuture.allOf(statuses.toArray(CompletableFuture<?>[]::new))
                    .thenApply(all -> {
                        RateLimitResponse.Builder response = RateLimitResponse.newBuilder();
                        statuses.forEach(status -> response.addStatuses(status.join()));
                        boolean over =
                                response.getStatusesList().stream().anyMatch(one -> one.getCode() == Code.OVER_LIMIT);
                        return response.setOverallCode(over ? Code.OVER_LIMIT : Code.OK)
                                .build();
                    });
        });
    }

    /** Null without a limit, and for one of 0 requests, which the limiter cannot express. */
    private static @Nullable RateLimit override(RateLimitDescriptor descriptor) {
        if (!descriptor.hasLimit()) {
            return null;
        }
        Duration period = lengthOf(descriptor.getLimit().getUnit());
        long rate = Integer.toUnsignedLong(descriptor.getLimit().getRequestsPerUnit());
        try {
            // A longer period admits less. With at least 1,000 ns for each request, this one differs by 0.1 % at most.
            long perToken = rate == 0 ? 0 : (period.toNanos() + rate - 1) / rate;
            return rate == 0
                    ? null
                    : perToken >= 1_000 ? new RateLimit(rate, perToken * rate, rate) : RateLimit.of(rate, period);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private CompletableFuture<DescriptorStatus> decide(RateLimitRequest request, RateLimitDescriptor descriptor) {
        RateLimit override = override(descriptor);
        if (descriptor.hasLimit() && override == null) {
            return CompletableFuture.completedFuture(DescriptorStatus.newBuilder()
                    .setCode(Code.OVER_LIMIT)
                    .setCurrentLimit(descriptor.getLimit())
                    .build());
        }
        long hits = descriptor.hasHitsAddend()
                ? descriptor.getHitsAddend().getValue()
                : Math.max(1, Integer.toUnsignedLong(request.getHitsAddend()));
        String name = name(request.getDomain(), descriptor);
        return limiter.take(name, hits < 0 ? Long.MAX_VALUE : hits, override)
                .thenCompose(decision -> override != null
                        ? CompletableFuture.completedFuture(status(decision)
                                .setCurrentLimit(descriptor.getLimit())
                                .build())
                        : stored.of(name).thenApply(limit -> {
                            DescriptorStatus.Builder status = status(decision);
                            limit.ifPresent(known -> status.setCurrentLimit(inUnits(known)));
                            return status.build();
                        }))
                .exceptionallyCompose(thrown -> thrown.getCause() instanceof OutcomeException failed
                                && failed.outcome() instanceof Outcome.Refused refused
                                && refused.code().equals(ErrorCode.NO_LIMIT.name())
                        ? CompletableFuture.completedFuture(
                                DescriptorStatus.newBuilder().setCode(Code.OK).build())
                        : CompletableFuture.failedFuture(thrown));
    }

    /** Values come from requests to Envoy. Escaping keeps one from naming the bucket of another descriptor. */
    static String name(String domain, RateLimitDescriptor descriptor) {
        return descriptor.getEntriesList().stream()
                .map(entry -> escaped(entry.getKey()).replace("=", "%3D") + "=" + escaped(entry.getValue()))
                .collect(Collectors.joining(",", escaped(domain).replace("/", "%2F") + "/", ""));
    }

    private static String escaped(String text) {
        return text.replace("%", "%25").replace(",", "%2C");
    }

    private static DescriptorStatus.Builder status(Decision decision) {
        Duration reset = Duration.ofNanos(decision.resetAfterNanos());
        return DescriptorStatus.newBuilder()
                .setCode(decision.allowed() ? Code.OK : Code.OVER_LIMIT)
                .setLimitRemaining((int) Math.min(decision.remaining(), MAX_COUNT))
                .setDurationUntilReset(
                        Span.newBuilder().setSeconds(reset.getSeconds()).setNanos(reset.getNano()));
    }

    /** In the shortest unit that is at least as long as the limit's period. */
    private static Limit inUnits(RateLimit limit) {
        Unit unit = UNITS.stream()
                .filter(candidate -> lengthOf(candidate).toNanos() >= limit.perNanos())
                .findFirst()
                .orElse(Unit.YEAR);
        long count = Math.round((double) limit.rate() * lengthOf(unit).toNanos() / limit.perNanos());
        return Limit.newBuilder()
                .setRequestsPerUnit((int) Math.min(count, MAX_COUNT))
                .setUnit(unit)
                .build();
    }
}
