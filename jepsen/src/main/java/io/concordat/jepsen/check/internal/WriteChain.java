package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Operation;
import java.util.List;

/**
 * Writes to one key that directly follow each other, because each writer read the value of the one before. The history
 * does not show the order of the chains of a key.
 *
 * @param end the junction that follows the last write and its {@code readers}
 */
record WriteChain(Object key, Operation first, Operation last, List<Operation> readers, int end) {}
