package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Settings;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a group gets at the start of an epoch besides its members and agreed settings. {@link EpochSettings} carries it
 * through the released records.
 *
 * @param revision of the engine; see {@link Revisions}
 * @param restoreFloor see {@link RestoreFloor}
 * @param stateBytes the bounds of the groups that have their own, by the groups' numbers
 * @param pendingOfNode bytes of pending requests that all groups of the node may hold together; 0 if each group has a
 *     bound of its own
 * @param firstIndex the entry that holds the epoch's configuration
 * @param firstLeader the member that should lead first after a handover; 0 for none
 * @param rights of the client keys that are restricted
 * @param priorities of the members as leaders
 * @param onlyKeys of a charter: no other key has a right in its group. Empty if {@code rights} alone decide
 */
public record EpochStart(
        int revision,
        long restoreFloor,
        SortedMap<Integer, Long> stateBytes,
        long pendingOfNode,
        long firstIndex,
        int firstLeader,
        RightsTable rights,
        LeaderPriorities priorities,
        StateOwners owners,
        List<Bytes> onlyKeys,
        ClientNames names) {

    /** Of a group that is hosted without a {@link Configuration}. */
    public static final EpochStart PLAIN = new EpochStart(
            Revisions.OLDEST,
            0,
            new TreeMap<>(),
            0,
            1,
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
                configuration.revision(),
                RestoreFloor.of(configuration.settings()),
                byNumber,
                0,
                1,
                0,
                ClientRights.table(configuration),
                LeaderPriorities.of(configuration.settings(), configuration.roster()),
                StateOwners.of(configuration),
                Charters.onlyKeysOf(configuration),
                ClientNames.of(configuration.clients(), configuration.revision()));
    }

    public EpochStart withRevision(int other) {
        return new EpochStart(
                other,
                restoreFloor,
                stateBytes,
                pendingOfNode,
                firstIndex,
                firstLeader,
                rights,
                priorities,
                owners,
                onlyKeys,
                names);
    }

    public EpochStart withPendingOfNode(long bytes) {
        return new EpochStart(
                revision,
                restoreFloor,
                stateBytes,
                bytes,
                firstIndex,
                firstLeader,
                rights,
                priorities,
                owners,
                onlyKeys,
                names);
    }

    public EpochStart beginningAt(long index, int leader) {
        return new EpochStart(
                revision,
                restoreFloor,
                stateBytes,
                pendingOfNode,
                index,
                leader,
                rights,
                priorities,
                owners,
                onlyKeys,
                names);
    }

    /** Whether {@code client} may fill all of {@code group}, and not only the share of one key. */
    public boolean mayFill(int group, Bytes client) {
        return !rights.byKey().containsKey(client) && owners.include(group, client);
    }

    /** The bounds of the state of {@code group}. */
    public GroupLimits limitsOf(int group, Settings agreed) {
        Long own = stateBytes.get(group);
        GroupLimits usual = GroupLimits.usual(agreed);
        return own == null ? usual : usual.scaledTo(own);
    }
}
