package io.concordat.files;

import io.concordat.net.internal.text.SavedText;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The variable that holds settings for processes without files of their own. */
public final class EnvironmentSettings {
    public static final String VARIABLE = "CONCORDAT_SETTINGS";

    private EnvironmentSettings() {}

    /** Does not check the keys. Throws {@link ConfigRefused}. */
    public static SortedMap<String, String> read(Map<String, String> environment) {
        SortedMap<String, String> all = new TreeMap<>();
        String text = SavedText.withoutMark(environment.getOrDefault(VARIABLE, ""));
        for (String setting : text.strip().split("\\s+", -1)) {
            int equals = setting.indexOf('=');
            if (equals > 0) {
                all.put(setting.substring(0, equals), setting.substring(equals + 1));
            } else if (!setting.isEmpty()) {
                throw ConfigRefused.usage(VARIABLE + " has '" + setting + "'", "KEY=VALUE, separated by white space");
            }
        }
        return all;
    }
}
