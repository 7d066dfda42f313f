package io.concordat.etcd.internal.state;

import java.util.Comparator;

/** One lease, with the seconds that were granted and its end in cluster time. */
public record LeaseTerm(long id, long seconds, long deadline) {
    static final Comparator<LeaseTerm> BY_DEADLINE =
            Comparator.comparingLong(LeaseTerm::deadline).thenComparingLong(LeaseTerm::id);

    long remainingSeconds(long now) {
        return Math.max(0, deadline - now) / 1_000_000_000;
    }
}
