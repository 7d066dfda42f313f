package io.concordat.node.config;

import io.concordat.config.Limits;
import io.concordat.config.Settings;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.files.ConfigKeys}
 */
@Deprecated
public final class ConfigKeys {
    private ConfigKeys() {}

    public static Limits limits(Settings settings) {
        return io.concordat.files.ConfigKeys.limits(settings);
    }

    public static String nearest(String key) {
        return io.concordat.files.ConfigKeys.nearest(key);
    }
}
