/** Budgets of memory and time that clients, protocols and the engine share. */
@NullMarked
package io.concordat.pacing.internal;

import org.jspecify.annotations.NullMarked;
