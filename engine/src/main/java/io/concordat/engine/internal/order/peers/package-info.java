/** One group's messages to and from the other members: signing, verifying, and frames that arrive too early. */
@NullMarked
package io.concordat.engine.internal.order.peers;

import org.jspecify.annotations.NullMarked;
