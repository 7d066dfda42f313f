package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.StaleBundles;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unexecuted bundles of one session at this member, of which at most {@code limits.session-pending-bytes} are
 * passed on to be ordered. Confined to the loop.
 *
 * <p>A client counts a bundle until it has the results, and that is sooner than here. A reply leaves before its bundle
 * is settled, and under PBFT f+1 other members may answer before this one has even decided the batch. So the next
 * bundle of a correct client can be <em>early</em>: it fits the limit only without the bundles that it acknowledges. A
 * refusal would make the client pause, and trusting the acknowledgement would let a faulty client exceed the limit. So
 * an early bundle is kept back until this member has settled enough of the others.
 *
 * <p>For example, with a limit of 2 MiB and bundles of 1 MB, the third one is early if it acknowledges the first, and
 * is refused if it does not.
 */
final class SessionBundles {
    private final long limit;
    /** In the order of their arrival. All have arrived before the early ones. */
    private final Deque<Entry> passed = new ArrayDeque<>();

    private final Deque<Entry> early = new ArrayDeque<>(0);
    private long passedBytes;
    private long earlyBytes;

    SessionBundles(long limit) {
        this.limit = limit;
    }

    boolean isEmpty() {
        return passed.isEmpty() && early.isEmpty();
    }

    long bytes() {
        return passedBytes + earlyBytes;
    }

    /** Whether the client keeps to the limit with {@code next}, if it has the results that it acknowledges there. */
    boolean hasRoomFor(Bundle next) {
        long excess = bytes() + next.encoded().length() - limit;
        if (excess > 0) {
            for (Entry entry : all()) {
                excess -= isAcknowledged(entry, next) ? entry.size() : 0;
            }
        }
        return excess <= 0;
    }

    /** Returns false if the bundle is early. */
    boolean add(Entry entry) {
        early.addLast(entry);
        earlyBytes += entry.size();
        return early.size() == 1 && passNext() != null;
    }

    /** The oldest early bundle, if it fits the limit now. */
    @Nullable
    Entry passNext() {
        Entry next = early.peekFirst();
        if (next == null || passedBytes + next.size() > limit) {
            return null;
        }
        passed.addLast(early.removeFirst());
        earlyBytes -= next.size();
        passedBytes += next.size();
        return next;
    }

    boolean hasEarly() {
        return !early.isEmpty();
    }

    boolean isEarly(Entry entry) {
        return early.contains(entry);
    }

    /** Returns whether it was here. */
    boolean remove(Entry entry) {
        if (passed.remove(entry)) {
            passedBytes -= entry.size();
        } else if (early.remove(entry)) {
            earlyBytes -= entry.size();
        } else {
            return false;
        }
        return true;
    }

    /** The early bundles whose results the client claims in {@code next}. They need not be kept. */
    List<Entry> overtakenBy(Bundle next) {
        return early.isEmpty()
                ? List.of()
                : early.stream().filter(entry -> isAcknowledged(entry, next)).toList();
    }

    private static boolean isAcknowledged(Entry entry, Bundle later) {
        return StaleBundles.isStale(entry.bundle(), later.repliesAcknowledged());
    }

    Stream<Entry> passed() {
        return passed.stream();
    }

    /** A copy, in the order of their arrival. */
    List<Entry> all() {
        List<Entry> all = new ArrayList<>(passed);
        all.addAll(early);
        return all;
    }

    @Nullable
    Entry find(Bundle bundle) {
        Entry entry = find(passed, bundle);
        return entry != null ? entry : find(early, bundle);
    }

    private static @Nullable Entry find(Deque<Entry> entries, Bundle bundle) {
        for (Entry entry : entries) {
            Bundle known = entry.bundle();
            if (known == bundle
                    || (known.kind() == bundle.kind()
                            && known.firstNumber() == bundle.firstNumber()
                            && known.digest().equals(bundle.digest()))) {
                return entry;
            }
        }
        return null;
    }
}
