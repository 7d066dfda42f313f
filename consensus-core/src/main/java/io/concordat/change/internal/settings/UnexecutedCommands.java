package io.concordat.change.internal.settings;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import org.jspecify.annotations.Nullable;

/**
 * The agreed bound on the commands that a group has ordered and not yet executed. Leaders keep to it, and PBFT backups
 * enforce it. It is a count, because whoever sends cheap commands first can spoil any estimate of their time.
 */
public final class UnexecutedCommands {
    public static final String KEY = "log.unexecuted-commands";
    public static final int UNBOUNDED = Integer.MAX_VALUE;

    private UnexecutedCommands() {}

    /** One bundle always fits, even in a host whose settings nobody has checked. */
    public static int bound(Settings agreed, Limits limits) {
        return Math.max(limits.bundleCommands(), written(agreed));
    }

    /** Why a group with these limits could not keep the bound; null if it can. */
    public static @Nullable String violation(Settings agreed, Limits limits) {
        return written(agreed) >= limits.bundleCommands()
                ? null
                : KEY + " would be " + written(agreed) + ", but limits.bundle-commands would allow "
                        + limits.bundleCommands() + " commands in one bundle, which cannot be split";
    }

    private static int written(Settings agreed) {
        return PbftDefences.isOn(agreed, KEY) ? (int) agreed.number(KEY, UNBOUNDED, 1, UNBOUNDED) : UNBOUNDED;
    }
}
