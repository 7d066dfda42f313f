package io.concordat.change;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.parts.RightsTable;
import io.concordat.change.internal.parts.RightsTable.Grant;
import io.concordat.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys, rights and settings of one configuration, by the group that they concern. A change compares the charters of
 * all groups, which would take quadratic time if each of them searched all keys. Immutable.
 */
final class CharterIndex {
    private final Map<Integer, List<EnrolledClient>> clientsByGroup = new TreeMap<>();
    private final RightsTable rights;
    private final Map<String, Long> ownBounds;
    private final Settings common;

    public CharterIndex(List<EnrolledClient> clients, RightsTable rights, Settings settings) {
        this.rights = rights;
        this.ownBounds = GroupLimits.byGroup(settings);
        this.common = GroupLimits.withBounds(settings, "");
        boolean keepsAll = !RightsTable.areEnforced(settings);
        for (EnrolledClient client : clients) {
            List<Grant> grants = rights.byKey().get(client.key());
            // Administrators stay in every charter, because an empty list of keys would restrict nobody.
            Stream<Integer> groups = client.admin()
                            || keepsAll
                            || grants == null
                            || grants.stream().anyMatch(grant -> grant.group() == Grant.EVERY_GROUP)
                    ? Stream.of(Grant.EVERY_GROUP)
                    : grants.stream().map(Grant::group).distinct();
            groups.forEach(group -> clientsByGroup
                    .computeIfAbsent(group, first -> new ArrayList<>())
                    .add(client));
        }
    }

    /** Administrators, the keys that are not restricted, and those with a right in {@code group}. */
    public List<EnrolledClient> clients(int group) {
        return Stream.of(Grant.EVERY_GROUP, group)
                .flatMap(each -> clientsByGroup.getOrDefault(each, List.of()).stream())
                .toList();
    }

    /** The rights of the {@link #clients}, without what they may do in other groups. */
    public RightsTable rights(int group) {
        TreeMap<Bytes, List<Grant>> own = new TreeMap<>();
        for (EnrolledClient client : clients(group)) {
            List<Grant> grants = rights.byKey().get(client.key());
            if (grants != null) {
                own.put(
                        client.key(),
                        grants.stream()
                                .filter(grant -> grant.group() == group || grant.group() == Grant.EVERY_GROUP)
                                .toList());
            }
        }
        return new RightsTable(own);
    }

    /** Without the bounds of other groups. */
    public Settings settings(String group) {
        Long own = ownBounds.get(group);
        return own == null ? common : GroupLimits.withBounds(common, group + "=" + own);
    }
}
