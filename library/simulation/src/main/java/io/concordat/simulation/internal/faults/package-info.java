/** Chooses and injects the faults of a seed, and checks that the cluster recovers after them. */
@NullMarked
package io.concordat.simulation.internal.faults;

import org.jspecify.annotations.NullMarked;
