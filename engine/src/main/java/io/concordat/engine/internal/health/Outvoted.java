package io.concordat.engine.internal.health;

import java.util.List;

/**
 * A quorum of equal states that differ from the state of this replica.
 *
 * @param by the voters that have those states
 * @param index at which the difference was found; it may have begun earlier
 */
public record Outvoted(List<Integer> by, long index) {}
