package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;

/**
 * The large answers that one session has got over one connection before it sent their commands there. A PBFT client
 * sends a bundle to the primary alone, and to the backups when the answer is late. On a thin link a large answer is
 * always late, so those copies cross it. Answering them would halve the rate.
 *
 * <p>Only the first copy stays unanswered. A client that has discarded the answer, as it may when an epoch begins,
 * sends another. Thread-safe.
 */
final class UnaskedAnswers {
    /** Repeating a smaller answer costs less than the rare wait for a second copy. */
    private static final int LARGE_BYTES = 4 << 10;

    private long askedUpTo;
    /** All results from this number up to {@link #sentUpTo} were sent. */
    private long sentFrom;

    private long sentUpTo;
    private long largeUpTo;

    synchronized void asked(Bundle bundle) {
        if (bundle.kind() == Bundle.Kind.COMMANDS) {
            askedUpTo = Math.max(askedUpTo, bundle.lastNumber());
        }
    }

    synchronized void sent(long first, int count, int bytes) {
        if (first > sentUpTo + 1) {
            sentFrom = first;
        }
        sentUpTo = Math.max(sentUpTo, first + count - 1);
        if (bytes >= LARGE_BYTES) {
            largeUpTo = sentUpTo;
        }
    }

    /** Whether {@code bundle} has crossed its answer. That is true at most once. */
    synchronized boolean crosses(Bundle bundle) {
        long first = bundle.firstNumber();
        boolean crosses =
                bundle.kind() == Bundle.Kind.COMMANDS && first > askedUpTo && sentFrom <= first && first <= largeUpTo;
        if (crosses) {
            asked(bundle);
        }
        return crosses;
    }
}
