package io.concordat.change.internal.settings;

import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import java.lang.reflect.RecordComponent;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reads the settings {@code limits.*}, without checking that they fit together. */
public final class AgreedLimits {
    private AgreedLimits() {}

    public static Limits in(Settings settings) {
        Map<String, Integer> others = new TreeMap<>();
        for (RecordComponent limit : Limits.class.getRecordComponents()) {
            String key = limit.getName().replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
            String value = settings.text("limits." + key, "");
            if (!value.isEmpty()) {
                others.put(limit.getName(), Math.toIntExact(Units.bytes(value)));
            }
        }
        return Limits.DEFAULTS.with(others);
    }
}
