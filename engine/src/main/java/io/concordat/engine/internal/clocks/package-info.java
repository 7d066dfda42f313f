/**
 * The date of the cluster: the median of its voters' wall clocks. Proposers stamp it on their batches, and PBFT's
 * backups check it. The log holds the stamps, so no result depends on this package.
 */
@NullMarked
package io.concordat.engine.internal.clocks;

import org.jspecify.annotations.NullMarked;
