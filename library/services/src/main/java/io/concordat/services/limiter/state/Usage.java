package io.concordat.services.limiter.state;

import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.BucketRules;
import io.concordat.services.limiter.internal.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one name has consumed: a bucket for each limit that is used with it. A new bucket begins with the tokens that
 * were consumed under the others, and counts only its own calls afterwards.
 *
 * @param stored follows the stored limit
 * @param given for limits that came with requests, the last one used first
 * @param exactUntil no tokens are leased before this cluster time
 */
public record Usage(@Nullable Bucket stored, List<Bucket> given, long exactUntil) {
    public static final Usage NONE = new Usage(null, List.of(), 0);

    private static final int MAX_GIVEN = 4;
    private static final long EXACT_NANOS = 60_000_000_000L;

    /**
     * The bucket that decides a request.
     *
     * @param usage the other buckets
     * @param created whether the name had no bucket under this limit
     */
    public record Selected(Usage usage, Bucket bucket, boolean isStored, boolean created) {
        /** All buckets, with {@code after} in place of the selected one. */
        Usage with(Bucket after) {
            if (isStored) {
                return new Usage(after, usage.given, usage.exactUntil);
            }
            List<Bucket> all = new ArrayList<>(usage.given);
            if (all.size() == MAX_GIVEN) {
                all.stream().min(Comparator.comparingLong(Bucket::resetAfter)).ifPresent(all::remove);
            }
            all.add(0, after);
            return new Usage(usage.stored, all, usage.exactUntil);
        }
    }

    /** {@code isStored}: whether {@code limit} is the stored limit of the name. */
    Selected select(RateLimit limit, boolean isStored, long now) {
        Bucket main = stored == null ? null : stored.following(BucketRules.PRESENT);
        if (main != null && (isStored || main.limit().equals(limit))) {
            return new Selected(this, main.under(limit), true, !main.limit().equals(limit));
        }
        List<Bucket> others = new ArrayList<>(given);
        for (Bucket each : given) {
            if (each.limit().equals(limit)) {
                others.remove(each);
                return new Selected(new Usage(main, others, exactUntil), each, isStored, false);
            }
        }
        Usage all = new Usage(main, given, exactUntil);
        Bucket first = all.buckets()
                .max(Comparator.comparingLong(each -> each.tokensUsed() + each.reserved()))
                .map(most -> most.copyUnder(limit))
                .orElseGet(() -> Bucket.full(limit, now));
        return new Selected(all, first, isStored, !first.idle());
    }

    /** After the stored limit has become {@code limit} at {@code time}. */
    Usage changedTo(RateLimit limit, long time) {
        if (stored != null && stored.limit().equals(limit)) {
            return this;
        }
        Selected selected = at(time).select(limit, true, time);
        return selected.with(selected.bucket);
    }

    /**
     * Ends leases for a while when they obstruct a call of a large cost or are likely to, and for as long as such calls
     * go on. Leases are under the stored limit.
     *
     * @param bucket as the call has found it
     */
    Usage notingCost(long cost, Bucket bucket, long now) {
        long burst = bucket.limit().burst();
        boolean large = cost > burst / Lease.MIN_COSTS_IN_BURST && cost <= burst;
        boolean obstructed = cost > bucket.remaining() && cost <= bucket.remaining() + bucket.reserved();
        boolean fillsBurst = cost > burst / 4 && burst >= Lease.MIN_COSTS_IN_BURST && given.isEmpty();
        boolean endsSoon = exactUntil - now < EXACT_NANOS / 2;
        return large && endsSoon && (obstructed || fillsBurst || exactUntil > now)
                ? new Usage(stored, given, now + EXACT_NANOS)
                : this;
    }

    Usage at(long now) {
        List<Bucket> later = given.isEmpty()
                ? given
                : given.stream().map(each -> each.at(now)).toList();
        return new Usage(stored == null ? null : stored.at(now), later, exactUntil);
    }

    /** Whether nothing of it needs to be kept. */
    boolean idle(long now) {
        return exactUntil <= now
                && (stored == null || stored.idle())
                && (given.isEmpty() || given.stream().allMatch(Bucket::idle));
    }

    int reservations() {
        return buckets().mapToInt(each -> each.reservations().size()).sum();
    }

    /** The bucket that a list shows. */
    Bucket shown() {
        return stored == null || (stored.idle() && !given.isEmpty()) ? given.get(0) : stored;
    }

    Stream<Bucket> buckets() {
        return Stream.concat(Stream.ofNullable(stored), given.stream());
    }
}
