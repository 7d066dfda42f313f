package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.parts.Revisions;
import java.util.List;

/**
 * Which client keys may fill a whole group, beyond {@link GroupLimits#PER_CLIENT}. Raft trusts its members, so a
 * program may fill the groups that it hosts. Under PBFT, one faulty member could take the room of all others.
 *
 * <p>The keys that {@code init} writes for programs have no names, and the files of epoch 0 may list different ones at
 * each node. So this record lists the exceptions.
 *
 * @param exist false if the limit binds every key in every group
 * @param sharedGroups those with services, which belong to no program
 * @param guests the keys that an administrator has enrolled by name, other than the restricted ones
 */
public record StateOwners(boolean exist, List<Integer> sharedGroups, List<Bytes> guests) {
    public static final StateOwners NONE = new StateOwners(false, List.of(), List.of());

    static StateOwners of(Configuration configuration) {
        if (!exist(configuration)) {
            return NONE;
        }
        return new StateOwners(
                true,
                configuration.groups().stream()
                        .filter(group -> !group.services().isEmpty())
                        .map(GroupDefinition::id)
                        .toList(),
                configuration.clients().stream()
                        .filter(client -> configuration.epoch() > 0 && isGuest(client, configuration))
                        .map(EnrolledClient::key)
                        .toList());
    }

    private static boolean isGuest(EnrolledClient client, Configuration configuration) {
        return !client.name().isEmpty()
                && !client.admin()
                && configuration.rights(client.key()).isEmpty()
                && configuration.roster().members().stream()
                        .noneMatch(member -> MemberKeys.isOf(member, client)
                                || client.equals(Invitation.ofNode(member.node(), client.key())));
    }

    /** For a key that is not restricted. */
    boolean include(int group, Bytes key) {
        return exist && !sharedGroups.contains(group) && !guests.contains(key);
    }

    /** Whether some keys may fill a whole group. */
    public static boolean exist(Configuration configuration) {
        return configuration.revision() >= Revisions.STATE_OWNERS
                && !configuration.roster().byzantine()
                && GroupLimits.usual(configuration.settings()).hasUsualShare();
    }
}
