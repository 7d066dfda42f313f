/** The simulated clients and administrators, which run the production client. */
@NullMarked
package io.concordat.simulation.internal.clients;

import org.jspecify.annotations.NullMarked;
