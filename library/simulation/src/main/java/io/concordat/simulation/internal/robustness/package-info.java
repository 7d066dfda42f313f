/** Runs that measure how much of its service a PBFT group keeps while one fault lasts. */
@NullMarked
package io.concordat.simulation.internal.robustness;

import org.jspecify.annotations.NullMarked;
