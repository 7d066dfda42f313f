/** Observes each replica and its state machine, and reports to the invariants. */
@NullMarked
package io.concordat.simulation.internal.monitor;

import org.jspecify.annotations.NullMarked;
