/** A client's request from its admission until it is settled: admission, limits, queues and batches. */
@NullMarked
package io.concordat.engine.internal.order.intake;

import org.jspecify.annotations.NullMarked;
