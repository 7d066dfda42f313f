/** The log and the snapshots that a group keeps from epoch to epoch, also for members that are behind. */
@NullMarked
package io.concordat.engine.internal.epoch.kept;

import org.jspecify.annotations.NullMarked;
