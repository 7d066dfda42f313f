package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.RightsTable;
import io.concordat.config.Membership;
import io.concordat.config.Settings;
import io.concordat.protocol.EpochTerms;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rules by which a group runs in one epoch, apart from its members.
 *
 * @param settings the agreed ones, and those that a node overrides
 * @param revision the revision of the engine; see {@link Revisions}
 * @param stateBytes the bounds of the groups that have their own, by the groups' numbers
 * @param pendingOfNode bytes of pending requests that all groups of the node may hold together; 0 if each group has a
 *     bound of its own
 * @param rights the rights of the client keys that are restricted
 * @param priorities the priorities of the members as leaders
 * @param onlyKeys the keys that a charter names: no other key has a right in its group. Empty if {@code rights} alone
 *     decide
 */
public record EpochStart(
        Settings settings,
        int revision,
        SortedMap<Integer, Long> stateBytes,
        long pendingOfNode,
        RightsTable rights,
        LeaderPriorities priorities,
        StateOwners owners,
        List<Bytes> onlyKeys,
        ClientNames names) {

    /** The rules of a group that is hosted without a {@link Configuration}. */
    public static final EpochStart PLAIN = new EpochStart(
            Settings.NONE,
            Revisions.OLDEST,
            new TreeMap<>(),
            0,
            RightsTable.NONE,
            LeaderPriorities.NONE,
            StateOwners.NONE,
            List.of(),
            ClientNames.NONE);

    public EpochStart {
        stateBytes = Collections.unmodifiableSortedMap(new TreeMap<>(stateBytes));
    }

    /** The part that all nodes and groups have in common. */
    public static EpochStart of(Configuration configuration) {
        Map<String, Long> byName = GroupLimits.byGroup(configuration.settings());
        SortedMap<Integer, Long> byNumber = new TreeMap<>();
        for (GroupDefinition group : configuration.groups()) {
            Long own = byName.get(group.name());
            if (own != null) {
                byNumber.put(group.id(), own);
            }
        }
        return new EpochStart(
                configuration.settings(),
                configuration.revision(),
                byNumber,
                0,
                ClientRights.table(configuration),
                LeaderPriorities.of(configuration.settings(), configuration.roster()),
                StateOwners.of(configuration),
                Charters.onlyKeysOf(configuration),
                ClientNames.of(configuration.clients(), configuration.revision()));
    }

    public EpochStart withSettings(Settings other) {
        return new EpochStart(other, revision, stateBytes, pendingOfNode, rights, priorities, owners, onlyKeys, names);
    }

    public EpochStart withRevision(int other) {
        return new EpochStart(settings, other, stateBytes, pendingOfNode, rights, priorities, owners, onlyKeys, names);
    }

    public EpochStart withPendingOfNode(long bytes) {
        return new EpochStart(settings, revision, stateBytes, bytes, rights, priorities, owners, onlyKeys, names);
    }

    /** What the protocol of {@code group} gets, if the epoch begins with the entry {@code firstIndex}. */
    public EpochTerms terms(Membership voters, int group, long firstIndex) {
        return new EpochTerms(revision, firstIndex, LeaderOrder.of(voters, group, this));
    }

    public long restoreFloor() {
        return RestoreFloor.of(settings);
    }

    /** Whether {@code client} may fill all of {@code group}, and not only the share of one key. */
    public boolean mayFill(int group, Bytes client) {
        return !rights.byKey().containsKey(client) && owners.include(group, client);
    }

    /** The bounds of the state of {@code group}. */
    public GroupLimits limitsOf(int group) {
        Long own = stateBytes.get(group);
        GroupLimits usual = GroupLimits.usual(settings);
        return own == null ? usual : usual.scaledTo(own);
    }
}
