package io.concordat.jepsen.run;

import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides from the members' status whether honest members have had different states. The final hashes cannot show that,
 * because a repair, a restart or a later write makes them equal again.
 *
 * <p>Both sides of a difference report it until they restart, and an outvoted member also stores it. So a run, which
 * asks all the time, learns of it even if a fault destroys one side at once.
 */
final class StateEvidence {
    private StateEvidence() {}

    /** @param corrupted nodes whose reports prove nothing, and neither do reports about them */
    static Optional<String> difference(Map<Integer, StatusReply> statuses, Set<Integer> corrupted) {
        List<String> found = new ArrayList<>();
        new TreeMap<>(statuses).forEach((node, status) -> {
            if (corrupted.contains(node)) {
                return;
            }
            TreeMap<Integer, Long> peers = new TreeMap<>(status.getDifferedFromMap());
            peers.keySet().removeAll(corrupted);
            peers.forEach((peer, index) -> found.add("node " + node + " from node " + peer + " at index " + index));
            if (status.getDifferedAt() != 0) {
                found.add("node " + node + " from a quorum at index " + status.getDifferedAt());
            }
        });
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of("the nodes' states differed: " + String.join(", ", found)
                        + ". Look for what is not deterministic in the state machine: hash order, the wall clock,"
                        + " random numbers, or a field that is not part of the state.");
    }
}
