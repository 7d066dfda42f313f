package io.concordat.change.internal;

import io.concordat.change.ClusterMember;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds entries of agreed settings that do not name what their author has probably meant. They cannot be refused: a
 * cluster may have them already, and a member or group may be added later.
 */
public final class NamesInSettings {
    private static final String ADVERTISE = "etcd.advertise";
    private static final String LIMITER_KEYS = "limiter.keys";

    private NamesInSettings() {}

    /** Each warning contains the key of its setting. */
    public static List<String> warnings(Settings agreed, List<ClusterMember> members, List<String> groups) {
        List<String> found = new ArrayList<>();
        for (String key : List.of(LeaderPriorities.KEY, ADVERTISE)) {
            names(agreed, key).forEach(name -> MemberNames.misreadAsNumber(key, name, members)
                    .ifPresent(found::add));
        }
        names(agreed, ADVERTISE)
                .filter(MemberNames::isNumber)
                .filter(number -> members.stream().noneMatch(member -> member.node() == Integer.parseInt(number)))
                .forEach(number -> found.add(ADVERTISE + " lists " + number + ", but no member has that number."));
        names(agreed, Rotation.EXEMPT)
                .filter(name -> !name.endsWith("*") && !groups.contains(name))
                .forEach(name -> found.add(Rotation.EXEMPT + " lists '" + name + "', but no group has that name."));
        names(agreed, LIMITER_KEYS)
                .filter(key -> !key.matches("\\p{XDigit}{64}"))
                .forEach(key -> found.add(LIMITER_KEYS + " lists '" + key
                        + "', which is not a public key. Give all 64 digits from `concordat client ls`."));
        return found;
    }

    /** The entries of a list, each without its {@code =VALUE}. */
    private static Stream<String> names(Settings agreed, String key) {
        return Stream.of(agreed.text(key, "").replaceAll("=[^,]*", "").split("[,\\s]+", -1))
                .filter(name -> !name.isEmpty())
                .distinct();
    }
}
