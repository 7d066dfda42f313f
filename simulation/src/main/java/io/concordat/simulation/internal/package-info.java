/** Parts of the simulator that are not API: the client of the built-in services, and the search for a smaller run. */
@NullMarked
package io.concordat.simulation.internal;

import org.jspecify.annotations.NullMarked;
