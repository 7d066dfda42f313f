/**
 * Locks by name: readers-writer locks and semaphores.
 *
 * <ul> <li>{@code LockMessages}: what clients and the service send each other, and its encoding. <li>{@code
 * state.Locks}: the state machine that every replica executes. {@code state.LockScheduler} grants a lock: {@code
 * acquire} a free one, {@code grantNext} the next in the queue of a released one. <li>{@code state.LockTable}: holds,
 * queues and deadlines, and their records. {@code state.DeadlockDetector} finds waits that would never end. <li>{@code
 * LockClient}: acquires locks for a program. {@code HeldLock} renews them, {@code LockSession} has the events. {@code
 * Election} chooses one of several processes with a lock.
 * </ul>
 */
@NullMarked
package io.concordat.services.lock;

import org.jspecify.annotations.NullMarked;
