package io.concordat.change.internal.settings;

import io.concordat.config.Settings;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Agreed settings that a node may override in its own file, as {@code override.KEY}. A wrong value of each can stop all
 * agreement, and so the change that would correct it. None decides a result, so the nodes may differ in them.
 */
public final class LocalOverrides {
    public static final String PREFIX = "override.";

    public static final List<String> KEYS = List.of(
            "raft.election-timeout",
            "raft.heartbeat-interval",
            "pbft.request-timeout",
            DateTolerance.KEY,
            "snapshot.transfer-rate",
            "snapshot.write-rate");

    /** For errors that such a setting may have caused. */
    public static final String WAY_OUT = "If a timeout keeps the members from agreeing, restart them with"
            + " override.raft.election-timeout or override.pbft.request-timeout in node.toml."
            + " If they report date-refused, use override.pbft.date-tolerance.";

    private LocalOverrides() {}

    /** For an edit of the agreed keys that {@code edited} names; empty if none of them has an override. */
    public static String wayOutOf(String edited) {
        List<String> overrides =
                KEYS.stream().filter(edited::contains).map(key -> PREFIX + key).toList();
        return overrides.isEmpty()
                ? ""
                : "If the members cannot agree on a change, set " + String.join(" and ", overrides) + " in node.toml.";
    }

    /** The overrides among the {@code own} settings of a node, with their prefix. */
    public static SortedMap<String, String> in(Settings own) {
        SortedMap<String, String> found = new TreeMap<>(own.values());
        found.keySet().removeIf(key -> !key.startsWith(PREFIX));
        return found;
    }

    /** The settings with which a node runs. They keep the agreed values too, because leases rest on those. */
    public static Settings beside(Settings agreed, Settings own) {
        SortedMap<String, String> all = new TreeMap<>(agreed.values());
        all.putAll(in(own));
        ReplaySettings.KEYS.stream()
                .filter(key -> !own.text(key, "").isEmpty())
                .forEach(key -> all.put(key, own.text(key, "")));
        return new Settings(all);
    }

    /** {@code settings} with each override in place of the agreed value. */
    public static Settings applied(Settings settings) {
        SortedMap<String, String> all = new TreeMap<>(settings.values());
        in(settings).forEach((key, value) -> all.put(key.substring(PREFIX.length()), value));
        return new Settings(all);
    }
}
