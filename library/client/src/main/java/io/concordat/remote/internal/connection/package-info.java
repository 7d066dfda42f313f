/** The sockets, threads and known epochs behind the clients of a program or a tool. */
@NullMarked
package io.concordat.remote.internal.connection;

import org.jspecify.annotations.NullMarked;
