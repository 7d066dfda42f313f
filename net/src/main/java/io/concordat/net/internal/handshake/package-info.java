/** Opening a connection from both sides, the limits on handshakes, and the exchange of missed epochs. */
@NullMarked
package io.concordat.net.internal.handshake;

import org.jspecify.annotations.NullMarked;
