/** A client's request until it is proposed or answered: admission, limits, queues and batches. */
@NullMarked
package io.concordat.engine.internal.order.intake;

import org.jspecify.annotations.NullMarked;
