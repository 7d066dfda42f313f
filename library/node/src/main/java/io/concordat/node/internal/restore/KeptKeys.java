package io.concordat.node.internal.restore;

import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.FounderKeys;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.MemberKeys;
import io.concordat.files.ConfigRefused;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Which keys of an old cluster its successor admits. The keys of members that do not continue end, because their hosts
 * may be lost.
 *
 * @param all whether every key stays that is certainly no member's
 * @param namesOrKeys further keys that stay, each by its name or in hex
 */
public record KeptKeys(boolean all, List<String> namesOrKeys) {
    /**
     * {@code old} with only the admitted keys. Throws {@link ConfigRefused} for a choice that cannot be followed.
     *
     * @param founders the members of epoch 0, other than those whose keys are known to have had names
     * @param survivor the node whose client key stays, or 0
     */
    public Configuration among(
            Configuration old, List<ClusterMember> founders, int survivor, Consumer<String> warnings) {
        List<EnrolledClient> chosen =
                namesOrKeys.stream().map(text -> find(text, old, survivor)).toList();
        boolean unnamedMayBeMembers = founders.stream().anyMatch(founder -> isUntraced(founder, old));
        List<EnrolledClient> kept = new ArrayList<>();
        List<EnrolledClient> leftOut = new ArrayList<>();
        List<Bytes> ended = new ArrayList<>(
                old.roster().members().stream().map(ClusterMember::key).toList());
        for (EnrolledClient client : old.clients()) {
            boolean doubtful = unnamedMayBeMembers && client.name().isEmpty() && !client.admin();
            if (isOfLeavingMember(client, old, survivor)) {
                ended.add(client.key());
            } else if (client.isOfSecret() || chosen.contains(client) || (all && !doubtful)) {
                kept.add(client);
            } else {
                leftOut.add(client);
            }
        }
        if (!leftOut.isEmpty()) {
            warnings.accept("The new cluster does not admit the keys " + ConfigurationFacts.names(leftOut)
                    + (all
                            ? ", because they may be those of old members. --keep-key admits such a key."
                            : ", because they may have been revoked since the backup. To admit them, restore with"
                                    + " --epochs, --keep-key or --keep-all-keys."));
        }
        return old.withClients(kept).withEndedKeys(old, ended);
    }

    /** A removal that has recorded the end of the founder's own key has also ended its client key. */
    private static boolean isUntraced(ClusterMember founder, Configuration old) {
        return FounderKeys.mayHaveUnnamedKey(founder)
                && old.roster()
                        .member(founder.node())
                        .map(member -> MemberKeys.of(old, member).isEmpty())
                        .orElseGet(() -> !old.hasEnded(founder.key()));
    }

    private static boolean isOfLeavingMember(EnrolledClient client, Configuration old, int survivor) {
        boolean stays = (survivor != 0 && Invitation.nodeOf(client) == survivor)
                || old.roster()
                        .member(survivor)
                        .filter(self -> MemberKeys.isOf(self, client))
                        .isPresent();
        return !stays && !client.admin() && (MemberKeys.isOfAMember(client, old) || Invitation.nodeOf(client) != 0);
    }

    private static EnrolledClient find(String nameOrKey, Configuration old, int survivor) {
        EnrolledClient found = old.clients().stream()
                .filter(client -> (!nameOrKey.isEmpty() && client.name().equals(nameOrKey))
                        || client.key().toHex().equalsIgnoreCase(nameOrKey))
                .findFirst()
                .orElseThrow(() -> ConfigRefused.usage(
                        "no enrolled key is called '" + nameOrKey + "', so it cannot be kept; nothing was changed",
                        "one of "
                                + ConfigurationFacts.names(old.clients().stream()
                                        .filter(client -> !isOfLeavingMember(client, old, survivor))
                                        .toList())));
        if (isOfLeavingMember(found, old, survivor)) {
            throw ConfigRefused.usage(
                    "'" + nameOrKey + "' is the key of an old member, and ends with it; nothing was changed",
                    "the key of a client or an administrator");
        }
        return found;
    }
}
