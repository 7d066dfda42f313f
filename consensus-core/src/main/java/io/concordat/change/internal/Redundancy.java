package io.concordat.change.internal;

import io.concordat.api.Condition;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.config.internal.ProtocolTraits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How many more voters a group can lose and still answer at once, by what its members report. A voter that is behind
 * does not count: a quorum that needs it waits until it has caught up.
 *
 * @param conditions the codes of the conditions of each member that has answered
 */
public record Redundancy(Roster roster, Map<Integer, Set<String>> conditions) {
    /** The voters that a command needs. Empty for a plugged-in protocol, which may need any number of them. */
    public static OptionalInt quorum(Roster roster) {
        return ProtocolTraits.of(roster.protocol()).isBuiltIn() ? OptionalInt.of(roster.quorum()) : OptionalInt.empty();
    }

    /** The ready voters beyond a {@link #quorum}, if that is known. Negative if fewer are ready. */
    public OptionalInt spareVoters() {
        return quorum(roster).stream()
                .map(needed -> voters(Set::isEmpty).size() - needed)
                .findAny();
    }

    /** Present if a voter is behind and none is spare. Unlike a member that is down, that is easy to overlook. */
    public Optional<String> warning(String group) {
        List<String> behind = voters(codes -> codes.contains(Condition.BEHIND)).stream()
                .map(MemberNames::shown)
                .toList();
        if (behind.isEmpty() || spareVoters().stream().allMatch(spare -> spare > 0)) {
            return Optional.empty();
        }
        String who =
                behind.size() == 1 ? "node " + behind.get(0) + " is" : "nodes " + String.join(", ", behind) + " are";
        return Optional.of("Group " + group + " has no redundancy, because " + who
                + " behind. Stop no other voter; if this lasts, lower the load or repair what is slow.");
    }

    private List<ClusterMember> voters(Predicate<Set<String>> reports) {
        return roster.voters().stream()
                .filter(voter -> {
                    Set<String> codes = conditions.get(voter.node());
                    return codes != null && reports.test(codes);
                })
                .toList();
    }
}
