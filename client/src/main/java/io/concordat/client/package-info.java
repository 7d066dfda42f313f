/**
 * The client: finds the leader, numbers commands, retries them until their deadline, and reports the outcome of each.
 *
 * <p>Start with {@link io.concordat.client.ClusterClient}, which connects the parts and follows the epochs, then {@link
 * io.concordat.client.ClientSession}, which sends commands. Each part uses only those below it:
 *
 * <ul>
 *   <li>Requests: {@code SessionTable} with its sessions, {@code IdempotentRequests} and {@code UnorderedReads}.
 *   <li>{@code Router} gives them a connection, by the {@code Routing} of the epoch's protocol. Under Raft, {@code
 *       LeaderRouting} asks the presumed leader. Under PBFT, {@code QuorumRouting} compares the answers of the voters.
 *   <li>{@code NodeConnections} has one connection to each node, and reports what arrives to the client.
 *   <li>{@code ClientContext} holds the loop, the clock and the present setup.
 * </ul>
 *
 * <p>All of it runs over {@link io.concordat.transport.Transport.ClientDialer}, so the simulator uses the same classes.
 */
@NullMarked
package io.concordat.client;

import org.jspecify.annotations.NullMarked;
