package io.concordat.etcd.internal.envoy;

import io.concordat.etcd.internal.state.EtcdException;
import io.concordat.etcd.internal.wire.Envoy.Limit;
import io.concordat.etcd.internal.wire.Envoy.LimitOverride;
import io.concordat.etcd.internal.wire.Envoy.Unit;
import io.concordat.services.limiter.RateLimit;
import java.time.Duration;
import java.util.List;

/** Converts between Envoy's requests per unit and the limits of the limiter. */
final class Units {
    static final long MAX_COUNT = 0xffff_ffffL;

    private static final List<Unit> UNITS =
            List.of(Unit.SECOND, Unit.MINUTE, Unit.HOUR, Unit.DAY, Unit.WEEK, Unit.MONTH, Unit.YEAR);

    private Units() {}

    private static Duration lengthOf(Unit unit) {
        return switch (unit) {
            case SECOND -> Duration.ofSeconds(1);
            case MINUTE -> Duration.ofMinutes(1);
            case HOUR -> Duration.ofHours(1);
            case DAY -> Duration.ofDays(1);
            case WEEK -> Duration.ofDays(7);
            case MONTH -> Duration.ofDays(30);
            case YEAR -> Duration.ofDays(365);
            case UNKNOWN_UNIT, UNRECOGNIZED ->
                throw new EtcdException(EtcdException.INVALID_ARGUMENT, "the limit of a descriptor has no known unit");
        };
    }

    /** For at least one request per unit. Throws {@link EtcdException} for a limit that cannot be counted. */
    static RateLimit limitOf(LimitOverride override) {
        long rate = Integer.toUnsignedLong(override.getRequestsPerUnit());
        long units =
                Math.max(1, Integer.toUnsignedLong(override.getUnitMultiplier().getValue()));
        try {
            Duration period = lengthOf(override.getUnit()).multipliedBy(units);
            // A longer period admits less. With at least 1,000 ns for each request, this one differs by 0.1 % at most.
            long perToken = Math.addExact(period.toNanos(), rate - 1) / rate;
            return perToken >= 1_000 ? new RateLimit(rate, perToken * rate, rate) : RateLimit.of(rate, period);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new EtcdException(
                    EtcdException.INVALID_ARGUMENT, "the limit of a descriptor is too large: " + e.getMessage());
        }
    }

    /** As it was sent, if a single unit can say it. */
    static Limit shown(LimitOverride override) {
        boolean single = Integer.toUnsignedLong(override.getUnitMultiplier().getValue()) <= 1;
        return single || override.getRequestsPerUnit() == 0
                ? Limit.newBuilder()
                        .setRequestsPerUnit(override.getRequestsPerUnit())
                        .setUnitValue(override.getUnitValue())
                        .build()
                : shown(limitOf(override));
    }

    /** In the shortest unit that is at least as long as the limit's period. Older Envoys know no multiplier. */
    static Limit shown(RateLimit limit) {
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
