/**
 * Runs the readers of machines with {@link io.concordat.api.ConcurrentReads}. The applying loop freezes a view and
 * submits a {@code ReaderJob} to the node's {@code ReaderPool}, and never waits for it. The job borrows an instance of
 * the machine from its {@code GroupReaders}. It cannot reach the working state, so it can be abandoned at any moment.
 */
@NullMarked
package io.concordat.engine.internal.execution.readers;

import org.jspecify.annotations.NullMarked;
