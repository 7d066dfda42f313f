/** Virtual time: one schedule for the threads of all processes of a simulated cluster. */
@NullMarked
package io.concordat.simulation.internal.time;

import org.jspecify.annotations.NullMarked;
