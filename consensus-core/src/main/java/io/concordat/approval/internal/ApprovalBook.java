package io.concordat.approval.internal;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A member's memory of approvals. Each administrator has one place, so none can displace another's approval. Nothing is
 * durable, because a forgotten approval can only delay a change. Thread-safe.
 */
public final class ApprovalBook {
    private static final long VALID_NANOS = Duration.ofDays(1).toNanos();

    private final LongSupplier monotonicNanos;
    private final Map<Bytes, Given> byKey = new TreeMap<>();

    private record Given(Configuration next, long atNanos) {}

    public ApprovalBook(LongSupplier monotonicNanos) {
        this.monotonicNanos = monotonicNanos;
    }

    /** Replaces the earlier approval of {@code key}. Returns false if it only renews that one. */
    public synchronized boolean approve(Bytes key, Configuration next) {
        Given earlier = byKey.put(key, new Given(next, monotonicNanos.getAsLong()));
        return earlier == null || !earlier.next.equals(next);
    }

    /** Returns whether {@code key} had an approval of {@code digest}, or with null of any change. */
    public synchronized boolean withdraw(Bytes key, @Nullable Hash digest) {
        Given given = byKey.get(key);
        return given != null && (digest == null || given.next.digest().equals(digest)) && byKey.remove(key, given);
    }

    /** The approvals that have neither expired nor been overtaken by {@code present}. */
    public synchronized Approvals standing(Configuration present) {
        long now = monotonicNanos.getAsLong();
        byKey.values().removeIf(given -> given.next.epoch() <= present.epoch() || now - given.atNanos >= VALID_NANOS);
        SortedMap<Bytes, Hash> digests = new TreeMap<>();
        byKey.forEach((key, given) -> digests.put(key, given.next.digest()));
        return new Approvals(digests);
    }

    public synchronized Optional<Configuration> configuration(Hash digest) {
        return byKey.values().stream()
                .map(Given::next)
                .filter(next -> next.digest().equals(digest))
                .findFirst();
    }
}
