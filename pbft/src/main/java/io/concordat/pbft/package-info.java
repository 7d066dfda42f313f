/**
 * PBFT with signed messages (Castro and Liskov, OSDI'99) as a pure function: events in, effects out.
 *
 * <pre>{@code
 * client    primary (view v)      backup 1       backup 2       backup 3
 *   | request   |                    |              |              |
 *   |---------->| PRE-PREPARE        |              |              |
 *   |           |-------------------->------------->-------------->|  accept: store, then PREPARE
 *   |           |<==== PREPARE of 2f backups, to all replicas ====>|  prepare: store, then COMMIT
 *   |           |<==== COMMIT of 2f+1 replicas, to all replicas ==>|  commit: the batch is decided
 *   |<----------|--------------------|--------------|--------------|  f+1 equal replies
 *
 * request timeout:  COMPLAINT of f+1 replicas
 *                   VIEW-CHANGE of 2f+1 replicas, with their prepared batches
 *                   NEW-VIEW of the next primary, which proposes these batches again
 * }</pre>
 *
 * <ul>
 *   <li>{@code PbftProtocol} receives every event. Begin here.
 *   <li>A batch is cut before that, by {@code Batcher.nextBatch} in {@code io.concordat.engine.internal.order.intake}.
 *   <li>{@code Agreement} runs the three phases. {@code accept} and {@code prepare} make a vote durable before it is
 *       sent, and {@code commit} decides a batch. {@code PbftPromises} lists the record behind each vote.
 *   <li>{@code SlotExecution} appends decided batches to the log and hands them to the state machine.
 *   <li>{@code PrimaryMonitor} suspects a primary, and {@code ViewChanger} replaces it. {@code
 *       ViewChangeRules.reproposals} chooses what is proposed again.
 *   <li>{@code Checkpoints} proves states, so that old records can be deleted. {@code StateTransfer} installs snapshots
 *       of other replicas.
 *   <li>{@code Retransmission} repeats lost messages, and {@code Catchup} pulls decided slots. {@code
 *       PbftStateLossRecovery} lets a replica return that lost its disk.
 * </ul>
 */
@NullMarked
package io.concordat.pbft;

import org.jspecify.annotations.NullMarked;
