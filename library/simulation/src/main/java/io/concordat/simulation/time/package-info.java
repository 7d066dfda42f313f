/** Deprecated names of the first release. Their successors are in {@code io.concordat.runtime}. */
@NullMarked
package io.concordat.simulation.time;

import org.jspecify.annotations.NullMarked;
