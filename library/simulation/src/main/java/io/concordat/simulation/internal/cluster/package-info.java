/** The simulated nodes, from start to crash to start, and how they follow the epochs. */
@NullMarked
package io.concordat.simulation.internal.cluster;

import org.jspecify.annotations.NullMarked;
