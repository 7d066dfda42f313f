/** How a run hosts a typed state machine, records its calls and checks them. */
@NullMarked
package io.concordat.jepsen.internal;

import org.jspecify.annotations.NullMarked;
