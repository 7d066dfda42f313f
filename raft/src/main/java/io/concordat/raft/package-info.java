/**
 * Raft (Ongaro and Ousterhout 2014, and Ongaro's thesis) as a pure function: {@link io.concordat.raft.RaftProtocol}
 * takes events and returns effects. It uses no clock, thread or disk of its own.
 *
 * <pre>{@code
 *   client      leader                    follower
 *     | Proposed  |                          |
 *     |---------> | Write (its own disk)     |
 *     |           | AppendEntries ---------> | Write
 *     |           |                          | WriteDone
 *     |           | <---- AppendReply, once the entries are durable
 *     |           | a majority has synced them: committed
 *     | <-- Apply |                          |
 *     |           | Heartbeat (commit) ----> | Apply
 * }</pre>
 *
 * <ul>
 *   <li>A batch is cut before it comes here, by {@code Batcher.nextBatch} in {@code
 *       io.concordat.engine.internal.order.intake}. {@code Leader.append} puts it into the log.
 *   <li>A vote becomes durable in {@code Ballot}: {@code VoteReply} leaves only after that write is done.
 *   <li>An entry becomes committed in {@code Leader.advanceCommit}, by the rule of {@code CommitRule}.
 *   <li>A leader steps down in {@code Leader.tick} (no quorum, or its disk stalls) and {@code Roles.adopt} (a later
 *       term).
 *   <li>{@code Roles} has the table of all transitions and makes them; a role only returns the one that it asks for.
 *   <li>{@code PeerMessages} has the rules for messages in all roles, and {@code RaftCore} their shared state.
 * </ul>
 */
@NullMarked
package io.concordat.raft;

import org.jspecify.annotations.NullMarked;
