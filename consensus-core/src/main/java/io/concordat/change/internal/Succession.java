package io.concordat.change.internal;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import java.util.Optional;

/**
 * A learner that is to take the place of a lost voter, usually at its address. Until the learner has caught up, the
 * voter stays a member, so nothing is lost if it returns or the successor is withdrawn.
 *
 * <p>Two members cannot have one address, and members of release 0.3 enforce that. So the voter meanwhile has a host in
 * the reserved domain {@code invalid} that names its successor.
 */
public final class Succession {
    private static final String PREFIX = "replaced-by-node-";
    private static final String SUFFIX = ".invalid";

    private Succession() {}

    /** {@code next} in which the voter {@code lost} has given up its address for the learner {@code successor}. */
    public static Configuration begun(Configuration next, ClusterMember lost, int successor) {
        return next.withMember(lost.at(hostFor(successor), lost.peerPort(), lost.clientPort()));
    }

    private static String hostFor(int successor) {
        return PREFIX + successor + SUFFIX;
    }

    /** Whether {@code member} has given up its address. */
    public static boolean awaitsSuccessor(ClusterMember member) {
        return member.host().startsWith(PREFIX) && member.host().endsWith(SUFFIX);
    }

    /** The member whose place {@code successor} is to take. */
    public static Optional<ClusterMember> predecessor(Roster roster, int successor) {
        return roster.members().stream()
                .filter(member -> member.host().equals(hostFor(successor)))
                .findFirst();
    }

    /** The member that is to take the place of {@code member}. */
    public static Optional<ClusterMember> successor(Roster roster, ClusterMember member) {
        return roster.members().stream()
                .filter(other -> member.host().equals(hostFor(other.node())))
                .findFirst();
    }

    /** {@code member} at its last real address, where it listens if it returns. */
    public static ClusterMember atHome(ClusterMember member, EpochHistory history) {
        if (!awaitsSuccessor(member)) {
            return member;
        }
        return MemberNames.newest(history, then -> then.node() == member.node() && !awaitsSuccessor(then))
                .map(then -> member.at(then.host(), then.peerPort(), then.clientPort()))
                .orElse(member);
    }

    /** {@code configuration} with all members at their last real addresses. */
    public static Configuration atHome(Configuration configuration, EpochHistory history) {
        Roster roster = configuration.roster();
        return configuration.withRoster(new Roster(
                roster.protocol(),
                roster.members().stream().map(member -> atHome(member, history)).toList()));
    }

    /** {@code next} with {@code learner} as a voter, in the place of its predecessor if it has one. */
    public static Configuration promoted(Configuration next, ClusterMember learner) {
        return predecessor(next.roster(), learner.node())
                .map(lost -> replaced(next, lost, learner))
                .orElseGet(() -> next.withMember(learner.asVoter(true)));
    }

    /** {@code next} with {@code learner} as a voter and without {@code old}, whose name it gets unless it has one. */
    public static Configuration replaced(Configuration next, ClusterMember old, ClusterMember learner) {
        return MemberKeys.revoked(MemberKeys.rightsPassed(next, old, learner), old)
                .withMember(heir(learner, old).asVoter(true))
                .withoutMember(old.node());
    }

    /** A successor can use its client key before it is promoted, so it is restricted from the beginning. */
    static Configuration restricted(Configuration next) {
        Configuration result = next;
        for (ClusterMember lost : next.roster().members()) {
            Optional<ClusterMember> successor = successor(next.roster(), lost);
            result = successor.isPresent() ? MemberKeys.rightsPassed(result, lost, successor.get()) : result;
        }
        return result;
    }

    private static ClusterMember heir(ClusterMember learner, ClusterMember old) {
        return new ClusterMember(
                learner.node(),
                learner.key(),
                learner.voter(),
                learner.host(),
                learner.peerPort(),
                learner.clientPort(),
                learner.name().isEmpty() ? old.name() : learner.name());
    }

    /**
     * Completes a change that removes one side of a succession. Without its successor, a voter gets its address back.
     * Without its predecessor, a learner gets the name.
     */
    public static Configuration ended(Roster present, Configuration next, EpochHistory history) {
        Configuration result = next;
        for (ClusterMember lost : present.members()) {
            ClusterMember successor = successor(present, lost).orElse(null);
            if (successor == null) {
                continue;
            }
            Optional<ClusterMember> staying = next.roster().member(lost.node());
            Optional<ClusterMember> coming = next.roster().member(successor.node());
            if (staying.isPresent() && coming.isEmpty()) {
                result = result.withMember(atHome(staying.get(), history));
            } else if (staying.isEmpty() && coming.isPresent()) {
                result = result.withMember(heir(coming.get(), lost));
            }
        }
        return result;
    }
}
