/** The table that seeds add to the simulator's registers: in keyed state, in a structure of its own, or in a store. */
@NullMarked
package io.concordat.simulation.internal.machines;

import org.jspecify.annotations.NullMarked;
