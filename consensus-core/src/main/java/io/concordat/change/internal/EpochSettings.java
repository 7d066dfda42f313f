package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.config.Settings;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Carries an {@link EpochStart} within {@link Settings}, because the released records that start a host and a protocol
 * can get no new component. No other class reads or writes the keys {@code epoch.*}, and no file and no configuration
 * can hold them.
 */
public final class EpochSettings {
    private static final String REVISION = "epoch.revision";
    private static final String STATE_BYTES = "epoch.state-bytes.";
    private static final String PENDING_OF_NODE = "epoch.pending-bytes-of-node";
    private static final String FIRST_INDEX = "epoch.first-index";
    private static final String FIRST_LEADER = "epoch.first-leader";
    private static final String RIGHTS = "epoch.rights";
    private static final String ONLY_KEYS = "epoch.only-keys";
    private static final String PRIORITIES = "epoch.priorities";
    private static final String OWNERS = "epoch.owners";
    private static final String NAMES = "epoch.names";

    private EpochSettings() {}

    /** The settings with which the engine runs the epoch of {@code configuration}. */
    public static Settings of(Configuration configuration) {
        return encode(EpochStart.of(configuration), configuration.settings());
    }

    /** {@code settings} with {@code start} in place of the one that they carry. */
    public static Settings encode(EpochStart start, Settings settings) {
        TreeMap<String, String> values = new TreeMap<>(settings.values());
        values.keySet().removeIf(key -> key.startsWith(STATE_BYTES));
        start.stateBytes().forEach((group, bytes) -> values.put(STATE_BYTES + group, Long.toString(bytes)));
        values.put(REVISION, Integer.toString(start.revision()));
        values.put(PENDING_OF_NODE, Long.toString(start.pendingOfNode()));
        values.put(FIRST_INDEX, Long.toString(start.firstIndex()));
        values.put(FIRST_LEADER, Integer.toString(start.firstLeader()));
        values.put(RIGHTS, start.rights().encode());
        values.put(ONLY_KEYS, start.onlyKeys().stream().map(Bytes::toHex).collect(Collectors.joining(",")));
        values.put(PRIORITIES, start.priorities().encode());
        values.put(OWNERS, start.owners().encode());
        values.put(NAMES, start.names().encode());
        // The floor is also an agreed setting, which only a restored cluster has.
        if (start.restoreFloor() > 0) {
            values.put(RestoreFloor.KEY, Long.toString(start.restoreFloor()));
        } else {
            values.remove(RestoreFloor.KEY);
        }
        return new Settings(values);
    }

    /** {@link EpochStart#PLAIN} for settings that carry none. */
    public static EpochStart decode(Settings settings) {
        SortedMap<Integer, Long> stateBytes = new TreeMap<>();
        settings.values().forEach((key, value) -> {
            if (key.startsWith(STATE_BYTES)) {
                stateBytes.put(Integer.valueOf(key.substring(STATE_BYTES.length())), Long.valueOf(value));
            }
        });
        return new EpochStart(
                (int) settings.number(REVISION, Revisions.OLDEST, Revisions.OLDEST, Revisions.NEWEST),
                RestoreFloor.of(settings),
                stateBytes,
                settings.number(PENDING_OF_NODE, 0, 0, Long.MAX_VALUE),
                settings.number(FIRST_INDEX, 1, 1, Long.MAX_VALUE),
                (int) settings.number(FIRST_LEADER, 0, 0, Integer.MAX_VALUE),
                RightsTable.decode(settings.text(RIGHTS, "")),
                LeaderPriorities.decode(settings.text(PRIORITIES, "")),
                StateOwners.decode(settings.text(OWNERS, "")),
                Stream.of(settings.text(ONLY_KEYS, "").split(",", -1))
                        .filter(key -> !key.isEmpty())
                        .map(Bytes::fromHex)
                        .toList(),
                ClientNames.decode(settings.text(NAMES, "")));
    }
}
