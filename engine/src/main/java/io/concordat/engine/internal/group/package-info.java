/** One group from epoch to epoch: ending an epoch, getting the next state, and replacing the replica. */
@NullMarked
package io.concordat.engine.internal.group;

import org.jspecify.annotations.NullMarked;
