package io.concordat.change.internal.settings;

import io.concordat.change.Roster;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The agreed settings by which a PBFT primary makes way although it has not failed. */
public final class Rotation {
    public static final String KEY = "pbft.rotation-interval";
    public static final String EXEMPT = "pbft.rotation-exempt";
    public static final String REPLACE_SLOW = "pbft.replace-slow-primary";

    /** How the reason for a view change ends if the change was planned. */
    public static final String HAD_ITS_TURN = "has had its turn";

    private Rotation() {}

    /** {@link Long#MAX_VALUE} while rotation is off. */
    public static long intervalNanos(Settings settings) {
        return PbftDefences.isOn(settings, KEY) ? settings.durationNanos(KEY, "") : Long.MAX_VALUE;
    }

    /** Whether the primaries of {@code group} take turns. */
    public static boolean rotates(Roster roster, Settings agreed, String group) {
        return roster.byzantine() && PbftDefences.isOn(forGroup(agreed, group), KEY);
    }

    /** Whether those of every group do, whatever its name. */
    public static boolean rotatesAll(Roster roster, Settings agreed) {
        return roster.byzantine() && PbftDefences.isOn(agreed, KEY) && !isSet(agreed, EXEMPT);
    }

    /** The settings for the protocol of {@code group}, which lack the interval if that group is exempt. */
    public static Settings forGroup(Settings settings, String group) {
        if (Stream.of(settings.text(EXEMPT, "").split("[,\\s]+", -1)).noneMatch(entry -> matches(entry, group))) {
            return settings;
        }
        TreeMap<String, String> values = new TreeMap<>(settings.values());
        values.remove(KEY);
        return new Settings(values);
    }

    private static boolean matches(String entry, String group) {
        return entry.endsWith("*") ? group.startsWith(entry.substring(0, entry.length() - 1)) : group.equals(entry);
    }

    /** Never in a revision that cannot switch it off. */
    public static boolean replacesSlow(Settings settings, int revision) {
        return revision >= Revisions.SLOW_PRIMARIES
                && (!isSet(settings, REPLACE_SLOW) || settings.flag(REPLACE_SLOW, true));
    }

    private static boolean isSet(Settings settings, String key) {
        return !settings.text(key, "").isEmpty();
    }
}
