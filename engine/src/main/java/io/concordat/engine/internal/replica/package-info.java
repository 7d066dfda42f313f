/**
 * One replica of one group. The way of a client's command:
 *
 * <ol>
 *   <li>{@code host.ClientEntrance} hands its frame to the group, whose present replica takes it.
 *   <li>{@code ClientRequests} has its bundle checked: {@code intake.AccessRules} for role, key and size, and {@code
 *       intake.Admission} for room and signature.
 *   <li>{@code intake.PendingBundles} keeps the bundle from then on, and {@code intake.Batcher} takes it into a batch.
 *       Under PBFT the primary adds the bundles that backups have forwarded.
 *   <li>{@code Replica} hands the batch to the protocol, and {@code EffectRunner} carries out the effects. {@code
 *       peers.PeerTraffic} sends messages once the writes that they depend on are synced.
 *   <li>{@code apply.Applier} executes committed batches on a loop of its own, and {@code apply.CommandReplies} answers
 *       the client. Then {@code intake.PendingBundles} frees the room of the bundle.
 * </ol>
 *
 * <p>Queries wait in {@code intake.PendingReads} for a read index, and then in {@code apply.QueryAnswers} for the
 * state. {@code ReplicaSnapshots} installs and removes snapshots, and {@code StateExchange} compares and repairs
 * states.
 */
@NullMarked
package io.concordat.engine.internal.replica;

import org.jspecify.annotations.NullMarked;
