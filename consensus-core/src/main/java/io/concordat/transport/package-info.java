/**
 * Frames, and how they get from one process to another. Start with {@link io.concordat.transport.Transport}, the node's
 * side, and {@link io.concordat.transport.Transport.ClientDialer}, the client's side. {@link
 * io.concordat.transport.Frame} has the wire format. The module {@code net} implements both over sockets.
 */
@NullMarked
package io.concordat.transport;

import org.jspecify.annotations.NullMarked;
