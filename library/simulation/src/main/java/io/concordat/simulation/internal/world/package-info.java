/** What surrounds the nodes of one seed: time, network, configurations and counts. */
@NullMarked
package io.concordat.simulation.internal.world;

import org.jspecify.annotations.NullMarked;
