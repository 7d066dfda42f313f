package io.concordat.engine.internal.execution.waiting;

import io.concordat.bytes.Hash;
import java.util.List;
import java.util.function.Supplier;

/**
 * What one empty attempt depends on.
 *
 * @param twins equal for attempts that must have the same result on the same state
 * @param watches the watches of the spans that it has read
 * @param bytes the heap that they may take
 * @param timed whether it must also be repeated at intervals
 * @param <R> a reader of a watch
 */
record EmptyAttempt<R>(Hash twins, boolean isCommand, Supplier<List<SpanWatch<R>>> watches, int bytes, boolean timed) {}
