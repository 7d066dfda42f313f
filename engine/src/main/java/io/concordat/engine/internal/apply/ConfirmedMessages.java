package io.concordat.engine.internal.apply;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which messages of one outbox may leave the cluster. A repair cannot recall a wrong message, and its
 * acknowledgement would delete the right one on all other members.
 *
 * <p>A message never changes, and never returns after its removal. So if it was in the outbox at some index and is
 * still there, every fingerprint since then has covered it, and a quorum that had one of them has the same message.
 * That holds only while the state is not replaced. It also requires reading after the confirmation: a page from before
 * might contain a wrong message that was removed before the states were compared.
 */
final class ConfirmedMessages {
    private static final int MOST_NOTES = 1_024;

    /** The outbox's last number at some of the indexes that no quorum has confirmed yet. */
    private final TreeMap<Long, Long> lastNumbers = new TreeMap<>();

    private long noted;
    private long confirmed;

    /** Notes the last number at the present {@code index}, and returns the highest one that may be delivered. */
    long advance(long index, long lastNumber, long confirmedIndex) {
        if (lastNumber > noted) {
            if (lastNumbers.size() == MOST_NOTES) {
                // The older notes stay, because a quorum that lags reaches them first.
                lastNumbers.pollLastEntry();
            }
            lastNumbers.put(index, lastNumber);
            noted = lastNumber;
        }
        SortedMap<Long, Long> covered = lastNumbers.headMap(confirmedIndex, true);
        for (long number : covered.values()) {
            confirmed = number;
        }
        covered.clear();
        return confirmed;
    }
}
