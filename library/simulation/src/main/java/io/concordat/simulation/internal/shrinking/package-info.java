/** The search for a smaller run that breaks the same invariant. */
@NullMarked
package io.concordat.simulation.internal.shrinking;

import org.jspecify.annotations.NullMarked;
