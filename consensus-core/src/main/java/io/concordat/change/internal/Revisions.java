package io.concordat.change.internal;

import io.concordat.change.Configuration;
import io.concordat.config.Settings;
import java.util.TreeMap;

/**
 * The revisions of the engine's rules that an epoch can have. A log may be of any age, so each stays executable: a
 * change after which one log gives other results or hashes is a branch on a new revision.
 */
public final class Revisions {
    /** That of a cluster whose files name none. */
    public static final int OLDEST = 2;

    /** New clusters begin with it, and {@code upgrade} leads to it. */
    public static final int NEWEST = 4;

    /** No file and no configuration can hold this key. */
    private static final String SETTING = "epoch.revision";

    private Revisions() {}

    /** The settings with which the engine runs an epoch: the agreed ones, and its revision. */
    public static Settings settings(Configuration configuration) {
        return with(GroupLimits.numbered(configuration), configuration.revision());
    }

    public static Settings with(Settings agreed, int revision) {
        TreeMap<String, String> values = new TreeMap<>(agreed.values());
        values.put(SETTING, Integer.toString(revision));
        return Settings.of(values);
    }

    public static int of(Settings settings) {
        return (int) settings.number(SETTING, OLDEST, OLDEST, NEWEST);
    }
}
