/** The base of the decorators with which the simulator observes or changes a protocol. */
@NullMarked
package io.concordat.simulation.internal.protocol;

import org.jspecify.annotations.NullMarked;
