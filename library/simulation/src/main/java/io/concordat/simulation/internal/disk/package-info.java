/** A simulated disk that loses what a real disk may lose, and nothing else. */
@NullMarked
package io.concordat.simulation.internal.disk;

import org.jspecify.annotations.NullMarked;
