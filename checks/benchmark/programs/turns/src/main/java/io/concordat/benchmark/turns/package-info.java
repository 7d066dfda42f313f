/** Starts all systems, loads them in turns, and reports the results. */
@NullMarked
package io.concordat.benchmark.turns;

import org.jspecify.annotations.NullMarked;
