package io.concordat.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files and configurations store the keys of settings, so none of them may disappear. */
class StoredSettingsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.9", "0.10", "0.11", "0.12", "0.13", "0.14", "0.15"})
    void everyReleasedSettingStillExists(String release) throws IOException {
        assertThat(ConfigKeys.all())
                .map(ConfigKey::name)
                .containsAll(Files.readAllLines(Sample.STORED.resolve(release).resolve("settings.txt")));
    }
}
