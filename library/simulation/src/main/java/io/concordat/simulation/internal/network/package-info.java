/** A simulated network with lossy links, in which a crashed process and a broken link look different to peers. */
@NullMarked
package io.concordat.simulation.internal.network;

import org.jspecify.annotations.NullMarked;
