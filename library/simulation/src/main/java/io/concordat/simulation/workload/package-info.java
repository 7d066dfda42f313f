/** Deprecated names of the first release. Their successors are in {@code io.concordat.simulation}. */
@NullMarked
package io.concordat.simulation.workload;

import org.jspecify.annotations.NullMarked;
