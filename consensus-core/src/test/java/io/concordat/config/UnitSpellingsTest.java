package io.concordat.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Settings.Units;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitSpellingsTest {
    @ParameterizedTest
    @CsvSource({
        "500ms,500",
        "1.5s,1500",
        "1m30s,90000",
        "1h 1 min,3660000",
        "5min,300000",
        "1d,86400000",
        "0,0",
        "2S,2000"
    })
    void durations(String text, long millis) {
        assertThat(Units.durationNanos(text)).isEqualTo(millis * 1_000_000);
    }

    @ParameterizedTest
    @CsvSource({"7,7", "1g,1073741824", "512m,536870912", "1GB,1000000000", "1Gi,1073741824", "1.5 KiB,1536"})
    void sizes(String text, long bytes) {
        assertThat(Units.bytes(text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "-1s", "1m30", "1,5s", "1M", "1e3s", "999999999d"})
    void ambiguousOrWrongDurationsAreRefused(String text) {
        assertThatThrownBy(() -> Units.durationNanos(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1.5", "-1k", "1Gbit", "9999999999TiB"})
    void wrongSizesAreRefused(String text) {
        assertThatThrownBy(() -> Units.bytes(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
