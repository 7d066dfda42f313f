/** Frames on an open connection: their encoding, and the bounded queue in front of the socket. */
@NullMarked
package io.concordat.net.internal.frame;

import org.jspecify.annotations.NullMarked;
