package io.concordat.change.internal;

import io.concordat.change.Configuration;
import io.concordat.config.Settings;
import io.concordat.error.internal.Advice;
import org.jspecify.annotations.Nullable;

/** The agreed setting with which PBFT primaries take turns. */
public final class Rotation {
    public static final String KEY = "pbft.rotation-interval";

    private static final int SINCE_REVISION = 5;

    private Rotation() {}

    /** {@link Long#MAX_VALUE} while rotation is off. */
    public static long intervalNanos(Settings settings) {
        return isOn(settings) ? settings.durationNanos(KEY, "") : Long.MAX_VALUE;
    }

    /** Release 0.4 does not know the key. */
    static @Nullable String violation(Configuration next) {
        return isOn(next.settings()) && next.revision() < SINCE_REVISION
                ? Advice.with(KEY + " needs engine revision " + SINCE_REVISION, "Run `concordat upgrade` first.")
                : null;
    }

    private static boolean isOn(Settings settings) {
        return !settings.text(KEY, "").isEmpty();
    }
}
