package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Operation;

/**
 * Writes to one key that directly follow each other, because each writer read the value of the one before. The history
 * does not show the order of the chains of a key.
 *
 * @param end the junction that follows the last write and its readers
 */
public record WriteChain(Object key, Operation first, Operation last, int end) {}
