/** What a simulation has set, and what each seed chooses within that. */
@NullMarked
package io.concordat.simulation.internal.plan;

import org.jspecify.annotations.NullMarked;
