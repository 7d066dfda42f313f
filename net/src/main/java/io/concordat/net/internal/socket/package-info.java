/** Sockets, I/O threads, host names and listening addresses. */
@NullMarked
package io.concordat.net.internal.socket;

import org.jspecify.annotations.NullMarked;
