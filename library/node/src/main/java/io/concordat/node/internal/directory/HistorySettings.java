package io.concordat.node.internal.directory;

import io.concordat.config.Settings;
import io.concordat.files.ConfigKeys;
import io.concordat.storage.internal.history.HistoryLimits;

/** Reads {@code log.history} and the settings that limit it. */
public final class HistorySettings {
    private HistorySettings() {}

    public static HistoryLimits of(Settings own) {
        return new HistoryLimits(
                ConfigKeys.bytes(own, "log.history"),
                ConfigKeys.duration(own, "log.history-age").toMillis(),
                ConfigKeys.bytes(own, "disk.reserve"));
    }
}
