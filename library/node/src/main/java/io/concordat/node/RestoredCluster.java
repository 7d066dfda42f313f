package io.concordat.node;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A new cluster that holds the state of an earlier one.
 *
 * @param id its new id, in hex
 * @param nodes its voters
 * @param floor see {@link io.concordat.api.StateMachine#restored}; all new fences are greater
 * @param indexes the last batch of the earlier cluster that it holds, by the name of the group
 */
public record RestoredCluster(
        String id, String protocol, List<Integer> nodes, long floor, SortedMap<String, Long> indexes) {
    public RestoredCluster {
        nodes = List.copyOf(nodes);
        indexes = Collections.unmodifiableSortedMap(new TreeMap<>(indexes));
    }
}
