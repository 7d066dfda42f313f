/** The loop that executes committed batches, answers clients, takes snapshots and compares states. */
@NullMarked
package io.concordat.engine.internal.apply;

import org.jspecify.annotations.NullMarked;
