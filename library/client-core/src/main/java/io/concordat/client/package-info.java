/**
 * The client: finds the leader, numbers commands, retries them until their deadline, and reports the outcome of each.
 *
 * <p>Start with {@link io.concordat.client.internal.core.ClientCore}, which reads and opens sessions, then {@link
 * io.concordat.client.ClientSession}, which sends commands.
 *
 * <p>All of it runs over {@link io.concordat.transport.Transport.ClientDialer}, so the simulator uses the same classes.
 */
@NullMarked
package io.concordat.client;

import org.jspecify.annotations.NullMarked;
