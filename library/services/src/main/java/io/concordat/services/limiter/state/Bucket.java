package io.concordat.services.limiter.state;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.RateLimit;
import io.concordat.services.limiter.internal.BucketRules;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The tokens of one name: the generic cell rate algorithm (GCRA) in whole numbers, with reservations.
 *
 * <p>{@code used} is what was taken and has not flowed back, in parts of a token. A take is allowed while the tokens
 * used and reserved stay within the burst. A reservation belongs to a client that decides locally. Its tokens count as
 * present until the client reports them as spent or the reservation ends; only then do they begin to flow back. So the
 * bound of {@link RateLimit} holds over any time, whatever happens to clients.
 *
 * <p>A charge counts even if too few tokens are left. What is missing is a debt: the name admits nothing until its
 * bucket is full again, and then the debt is forgotten, as at the end of a window of Envoy's own service. If it had
 * to flow back, the refused calls of a steady flood would keep the name closed for ever.
 *
 * @param at cluster time up to which {@code used} was counted
 * @param debt in tokens; 0 while {@code used} is 0
 * @param rules the rules of the command that has last used it
 */
public record Bucket(
        RateLimit limit, long used, long at, List<Reservation> reservations, long debt, BucketRules rules) {
    /** The encoded length without reservations. */
    static final int MIN_BYTES = RateLimit.BYTES + 20;

    /** Tokens that {@code holder} may spend until {@code ends}, in cluster time. */
    public record Reservation(Bytes holder, long tokens, long ends) {}

    public static Bucket full(RateLimit limit, long now) {
        return new Bucket(limit, 0, now, List.of(), 0, BucketRules.PRESENT);
    }

    public Bucket following(BucketRules other) {
        return other.equals(rules) ? this : new Bucket(limit, used, at, reservations, debt, other);
    }

    private Bucket with(long nowUsed, long time, List<Reservation> reserved) {
        return new Bucket(limit, nowUsed, time, reserved, nowUsed == 0 ? 0 : debt, rules);
    }

    Bucket owing(long tokens) {
        return new Bucket(limit, used, at, reservations, used == 0 ? 0 : tokens, rules);
    }

    /** The same bucket later: tokens have flowed back, and reservations that ended count as spent at their end. */
    Bucket at(long now) {
        List<Reservation> ended = new ArrayList<>();
        List<Reservation> valid = new ArrayList<>();
        for (Reservation each : reservations) {
            (spentAt(each) <= now ? ended : valid).add(each);
        }
        if (ended.isEmpty()) {
            return refilled(now);
        }
        ended.sort(Comparator.comparingLong(this::spentAt));
        Bucket bucket = this;
        for (Reservation each : ended) {
            bucket = bucket.refilled(spentAt(each)).spent(each.tokens);
        }
        return bucket.with(List.copyOf(valid)).refilled(now);
    }

    private long spentAt(Reservation reservation) {
        return reservation.ends + rules.graceNanos(nanos(parts(reservation.tokens)));
    }

    /** More than a burst at once is possible only after the limit was lowered; the cap keeps sums within 64 bits. */
    private long parts(long tokens) {
        return Math.min(tokens, limit.burst()) * limit.partsPerToken();
    }

    private Bucket refilled(long now) {
        if (now <= at) {
            return this;
        }
        long speed = limit.partsPerNano();
        long elapsed = now - at;
        long left = elapsed > used / speed ? 0 : Math.max(0, used - elapsed * speed);
        return with(left, now, reservations);
    }

    /** After {@code tokens} were taken, or were spent from a reservation. */
    Bucket spent(long tokens) {
        long most = rules.mostUsed(parts(limit.burst()));
        return with(Math.min(used + parts(tokens), most), at, reservations);
    }

    /** After {@code tokens} were used, whether they were there or not. */
    Bucket charged(long tokens) {
        long covered = Math.min(tokens, Math.max(0, remaining()));
        long missing = tokens - covered;
        return spent(covered).owing(debt + Math.min(missing, Long.MAX_VALUE - debt));
    }

    /** After {@code tokens} were given back. They pay the debt first, and a full bucket takes no more. */
    Bucket refunded(long tokens) {
        long paid = Math.min(tokens, debt);
        return owing(debt - paid).with(Math.max(0, used - parts(tokens - paid)), at, reservations);
    }

    /** Under another limit, with as many tokens used as before, and no debt. */
    public Bucket under(RateLimit other) {
        if (other.equals(limit)) {
            return this;
        }
        BigInteger before = BigInteger.valueOf(limit.partsPerToken());
        BigInteger converted = BigInteger.valueOf(used)
                .multiply(BigInteger.valueOf(other.partsPerToken()))
                .add(before.subtract(BigInteger.ONE))
                .divide(before);
        // More than a burst cannot be used: the rest would only lengthen a wait that the new limit does not ask for.
        long most = other.burst() * other.partsPerToken();
        long capped = converted.min(BigInteger.valueOf(most)).longValueExact();
        return new Bucket(other, capped, at, reservations, 0, rules);
    }

    /** A second bucket for the same name, in which the tokens used and reserved here are used. */
    Bucket copyUnder(RateLimit other) {
        return spent(reserved()).with(List.of()).under(other);
    }

    private Bucket with(List<Reservation> reserved) {
        return with(used, at, reserved);
    }

    /** Tokens that could be taken now; negative in debt, and when a smaller limit found more reserved. */
    long remaining() {
        if (debt > 0) {
            return -debt;
        }
        return limit.burst() - tokensUsed() - reserved();
    }

    long tokensUsed() {
        long parts = limit.partsPerToken();
        return used / parts + (used % parts == 0 ? 0 : 1);
    }

    long reserved() {
        long sum = 0;
        for (Reservation each : reservations) {
            sum += each.tokens;
        }
        return sum;
    }

    /** Nanoseconds until {@code tokens} can be taken if nothing else is; -1 when the burst is too small for ever. */
    long retryAfter(long tokens) {
        if (tokens > limit.burst()) {
            return -1;
        }
        if (tokens <= remaining()) {
            return 0;
        }
        if (debt > 0) {
            return resetAfter();
        }
        long room = limit.burst() - reserved() - tokens;
        if (room < 0) {
            // Reserved tokens are in the way; the first reservation that ends may free some.
            long first = Long.MAX_VALUE;
            for (Reservation each : reservations) {
                first = Math.min(first, each.ends > at ? each.ends : spentAt(each));
            }
            return Math.max(1, first - at);
        }
        return nanos(used - room * limit.partsPerToken());
    }

    /** Nanoseconds until the bucket is full if nothing is taken. */
    long resetAfter() {
        return nanos(used);
    }

    private long nanos(long parts) {
        long speed = limit.partsPerNano();
        return parts / speed + (parts % speed == 0 ? 0 : 1);
    }

    /** Whether nothing of it needs to be kept: a new bucket would be the same. */
    boolean idle() {
        return used == 0 && reservations.isEmpty();
    }

    long reservedFor(Bytes holder) {
        for (Reservation each : reservations) {
            if (each.holder.equals(holder)) {
                return each.tokens;
            }
        }
        return 0;
    }

    /** With {@code tokens} in place of what was reserved for {@code holder}. */
    Bucket reserving(Bytes holder, long tokens, long ends) {
        List<Reservation> all = new ArrayList<>(reservations.size() + 1);
        for (Reservation each : reservations) {
            if (!each.holder.equals(holder)) {
                all.add(each);
            }
        }
        if (tokens > 0) {
            all.add(new Reservation(holder.compact(), tokens, ends));
        }
        return with(List.copyOf(all));
    }

    void encode(ByteWriter out) {
        limit.encode(out);
        out.u64(used).u64(at).list(reservations, (each, to) -> to.raw(each.holder)
                .u64(each.tokens)
                .u64(each.ends));
    }

    public static Bucket decode(ByteReader in) throws MalformedException {
        return new Bucket(
                RateLimit.decode(in),
                in.u64(),
                in.u64(),
                in.list(32, r -> new Reservation(r.raw(LimiterRequest.HOLDER_BYTES), r.u64(), r.u64())),
                0,
                BucketRules.PRESENT);
    }
}
