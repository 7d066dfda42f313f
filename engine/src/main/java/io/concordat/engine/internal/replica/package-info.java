/**
 * One replica of one group. The way of a client's command:
 *
 * <ol> <li>{@code Admission} checks role, room and form of its bundle, and the signature in a {@code VerificationLane}.
 * <li>{@code PendingBundles} stores which client waits; {@code Batcher} fills a batch from the {@code FairQueue}.
 * Under PBFT the primary adds forwarded bundles ({@code Requests.Forwarded}).
 * <li>{@code Replica} hands the batch to the protocol and carries out the effects: {@code PeerTraffic} sends messages
 * once the writes they depend on are synced; {@code DurableProgress} follows the disk. <li>{@code Applier} executes
 * committed batches on a loop of its own and sends the replies as {@code ClientFrames}.
 * </ol>
 *
 * Queries wait in {@code PendingReads} for a read index. {@code ReplicaSnapshots} installs, serves and removes
 * snapshots.
 */
@NullMarked
package io.concordat.engine.internal.replica;

import org.jspecify.annotations.NullMarked;
