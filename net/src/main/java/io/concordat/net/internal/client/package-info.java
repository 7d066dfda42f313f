/** The port for clients, and the queue of a client's connection attempts. */
@NullMarked
package io.concordat.net.internal.client;

import org.jspecify.annotations.NullMarked;
