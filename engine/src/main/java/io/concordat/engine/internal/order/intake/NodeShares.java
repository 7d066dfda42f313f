package io.concordat.engine.internal.order.intake;

import io.concordat.engine.HostSetup;

/**
 * What depends on all groups of a node. It decides no result and is in no charter, so it changes while a replica runs.
 *
 * @param groups how many the node hosts
 * @param ofProgram how many of them run a state machine of the program, and not services
 * @param cacheBytes the part of {@code limits.entry-cache-bytes} that each group gets
 */
public record NodeShares(int groups, int ofProgram, int cacheBytes) {

    /** {@code whole} is a setup with all groups, as that of group 0. */
    static NodeShares of(HostSetup whole) {
        // Only a program's own groups have a feed.
        long withFeed =
                whole.groups().stream().filter(group -> group.changes() != null).count();
        return new NodeShares(
                whole.groups().size(), (int) withFeed, whole.limits().entryCacheBytes());
    }
}
