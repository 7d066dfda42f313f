/**
 * Prepares the data of a group for a new version, while the old one serves.
 *
 * <p>The work is each member's own, and writes nothing to the group's state. It goes in rounds. A round opens the new
 * version on a frozen state, and checks the keys that have changed since the round before. Between rounds, scans
 * advance over the rest. When all scans have ended, a {@code Hold} stops the commands, and one more round covers the
 * state on which the new version will begin.
 */
@NullMarked
package io.concordat.engine.internal.group.prepare;

import org.jspecify.annotations.NullMarked;
