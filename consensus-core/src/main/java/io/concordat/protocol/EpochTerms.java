package io.concordat.protocol;

import java.util.List;

/**
 * What all members of a group have in common for one epoch, besides the settings.
 *
 * @param revision the revision of the engine's rules
 * @param firstIndex the first entry of the epoch. It holds the configuration, and needs no agreement
 * @param leaderOrder the voters, in the order in which they should lead
 */
public record EpochTerms(int revision, long firstIndex, List<Integer> leaderOrder) {
    public EpochTerms {
        leaderOrder = List.copyOf(leaderOrder);
    }
}
