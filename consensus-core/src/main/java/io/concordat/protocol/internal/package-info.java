/** What the engine hands to a protocol. */
@NullMarked
package io.concordat.protocol.internal;

import org.jspecify.annotations.NullMarked;
