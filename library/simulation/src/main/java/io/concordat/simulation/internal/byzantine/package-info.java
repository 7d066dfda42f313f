/**
 * Byzantine replicas: the behaviours of the catalogue, each as a decorator of a correct replica. Simulations
 * and real node processes use the same classes. A correct node never runs any of them.
 */
@NullMarked
package io.concordat.simulation.internal.byzantine;

import org.jspecify.annotations.NullMarked;
