package io.concordat.services.lock;

import java.util.function.LongSupplier;

/**
 * The moment at which a client has sent a command, from which it counts the lease that the command brings.
 *
 * <p>The group grants a lease after that moment, and cluster time is faster than the local clock by at most the drift.
 * With PBFT, a Byzantine primary can gain a fixed surplus once, which is subtracted too.
 *
 * <p>Earlier replies would often allow a later end. They are not used, and neither is the cluster time that a request
 * has waited in a queue: the local clock may have lost time since, which would then lengthen the lease.
 *
 * @param surplusNanos the surplus of cluster time under the protocols which may have run since the sending
 */
record LeaseStart(long sentNanos, double drift, LongSupplier surplusNanos) {
    /** The local time until which a lease of {@code clusterNanos} certainly lasts. */
    long plus(long clusterNanos) {
        return sentNanos + (long) ((clusterNanos - surplusNanos.getAsLong()) * (1 - drift));
    }
}
