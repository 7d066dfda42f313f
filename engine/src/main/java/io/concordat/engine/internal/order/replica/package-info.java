/**
 * One replica of one group. The way of a client's command:
 *
 * <ol>
 *   <li>{@code intake.Admission} checks role, room, form and signature of its bundle.
 *   <li>{@code intake.WaitingClients} stores which client waits, and {@code intake.Batcher} fills a batch. Under PBFT
 *       the primary adds the bundles that backups have forwarded.
 *   <li>{@code Replica} hands the batch to the protocol, and {@code EffectRunner} carries out the effects. {@code
 *       peers.PeerTraffic} sends messages once the writes that they depend on are synced.
 *   <li>{@code apply.Applier} executes committed batches on a loop of its own, and {@code apply.CommandReplies} answers
 *       the client.
 * </ol>
 *
 * <p>Queries wait in {@code intake.PendingReads} for a read index, and then in {@code apply.QueryAnswers} for the
 * state. {@code ReplicaSnapshots} installs and removes snapshots, and {@code StateExchange} compares and repairs
 * states.
 */
@NullMarked
package io.concordat.engine.internal.order.replica;

import org.jspecify.annotations.NullMarked;
