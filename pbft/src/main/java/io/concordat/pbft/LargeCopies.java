package io.concordat.pbft;

import io.concordat.bytes.Hash;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * When a large batch or bundle may be sent to a member again. What a member lacks has seldom been lost. It usually
 * waits in a queue, and each further copy makes that queue longer, until the links carry nothing else.
 */
final class LargeCopies {
    /** Smaller ones cost about as much as the votes for them. */
    static final int LEAST_BYTES = 8 << 10;

    /** The first pause lets a copy pass at this rate. */
    private static final long BYTES_PER_SECOND = 256 << 10;

    private static final int GROWTH = 4;
    private static final int REMEMBERED = 256;

    private final long requestNanos;
    private final SortedMap<Integer, Map<Hash, Copy>> byMember = new TreeMap<>();

    /** {@code byOther}: only the primary has sent it so far. */
    private record Copy(long at, long pause, boolean byOther) {}

    LargeCopies(long requestNanos) {
        this.requestNanos = requestNanos;
    }

    /** Whether to send it now. If so, it counts as sent. */
    boolean take(int member, Hash digest, long bytes, long now) {
        if (bytes < LEAST_BYTES) {
            return true;
        }
        if (!due(member, digest, now)) {
            return false;
        }
        Copy last = of(member).get(digest);
        long pause = last == null ? firstPause(bytes) : Math.min(GROWTH * last.pause(), GROWTH * requestNanos);
        put(member, digest, new Copy(now, pause, false));
        return true;
    }

    /** Whether {@link #take} would agree. */
    boolean due(int member, Hash digest, long now) {
        Copy last = of(member).get(digest);
        return last == null || now - last.at() >= last.pause();
    }

    /** The first copy is on its way to {@code member}. {@code byOther}: the primary has sent it, not this replica. */
    void first(int member, Hash digest, long bytes, boolean byOther, long now) {
        if (bytes >= LEAST_BYTES) {
            put(member, digest, new Copy(now, firstPause(bytes), byOther));
        }
    }

    /** The primary may have failed before its copies left. */
    void primaryLeft() {
        byMember.values().forEach(copies -> copies.values().removeIf(Copy::byOther));
    }

    /** What was under way on the last connection is lost. */
    void reconnected(int member) {
        byMember.remove(member);
    }

    /** Below the request timeout, so that one lost copy does not end a view. */
    private long firstPause(long bytes) {
        return Math.min(requestNanos / 2, bytes * 1_000_000_000L / BYTES_PER_SECOND);
    }

    private Map<Hash, Copy> of(int member) {
        return byMember.computeIfAbsent(member, same -> new LinkedHashMap<>());
    }

    private void put(int member, Hash digest, Copy copy) {
        Map<Hash, Copy> copies = of(member);
        copies.put(digest, copy);
        if (copies.size() > REMEMBERED) {
            copies.remove(copies.keySet().iterator().next());
        }
    }
}
