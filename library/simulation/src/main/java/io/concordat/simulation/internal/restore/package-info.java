/** Clusters that are lost and continued by restore and recover, one after the other. */
@NullMarked
package io.concordat.simulation.internal.restore;

import org.jspecify.annotations.NullMarked;
