/**
 * Which limits follow from a heap. All nodes hold the same state, so ordinary writes could stop them all with an
 * {@link OutOfMemoryError}, unless each heap can hold everything that clients may fill.
 *
 * <p>{@code MemoryPlan} is the entrance. {@code HeapDemand} adds up the limits, {@code FirstLimits} fits those of a new
 * cluster, and {@code HeapDivision} those of a cluster that gets more groups. Everything but {@code LimitLog} is pure.
 */
@NullMarked
package io.concordat.memory.internal;

import org.jspecify.annotations.NullMarked;
