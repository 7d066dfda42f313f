package io.concordat.change.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.Settings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RotationSettingsTest {
    @Test
    void groupsAreExemptByTheirNameOrByItsBeginning() {
        Settings settings = Settings.of(Map.of(Rotation.KEY, "5s", Rotation.EXEMPT, "jobs, export-*"));

        assertThat(List.of("main", "jobs", "jobs-2", "export", "export-eu"))
                .filteredOn(group -> Rotation.intervalNanos(Rotation.forGroup(settings, group)) == Long.MAX_VALUE)
                .containsExactly("jobs", "export-eu");
    }
}
