/** What must hold after every event of a simulation. */
@NullMarked
package io.concordat.simulation.internal.invariants;

import org.jspecify.annotations.NullMarked;
