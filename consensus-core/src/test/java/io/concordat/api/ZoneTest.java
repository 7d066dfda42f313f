package io.concordat.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import org.junit.jupiter.api.Test;

class ZoneTest {
    private static final Instant FROM = Instant.parse("2005-01-01T00:00:00Z");

    @Test
    void everyZoneOfTheJdkHasItsOffsetsAroundEachChange() {
        for (String id : ZoneId.getAvailableZoneIds()) {
            ZoneId jdk = ZoneId.of(id);
            Zone zone = Zone.of(jdk, FROM);
            assertThat(zone.at(FROM)).isEqualTo(FROM.atZone(jdk).toOffsetDateTime());
            ZoneOffsetTransition change = jdk.getRules().nextTransition(FROM.plusSeconds(200_000));
            for (int i = 0; i < 60 && change != null; i++) {
                for (int seconds : new int[] {-3601, -1, 0, 1800, 3600}) {
                    Instant instant = change.getInstant().plusSeconds(seconds);
                    LocalDateTime local = change.getDateTimeBefore().plusSeconds(seconds);
                    if (!zone.at(instant).equals(instant.atZone(jdk).toOffsetDateTime())
                            || !zone.instantOf(local).equals(local.atZone(jdk).toInstant())) {
                        throw new AssertionError(id + " differs at " + instant + " or " + local);
                    }
                }
                change = jdk.getRules().nextTransition(change.getInstant());
            }
        }
    }

    @Test
    void halfPastTwoInBerlinComesOnceOnTheDaysOfBothChanges() {
        Zone berlin = Zone.of(ZoneId.of("Europe/Berlin"), FROM);

        assertThat(berlin.instantOf(LocalDateTime.parse("2021-03-28T02:30"))).isEqualTo("2021-03-28T01:30:00Z");
        assertThat(berlin.instantOf(LocalDateTime.parse("2021-10-31T02:30"))).isEqualTo("2021-10-31T00:30:00Z");
    }
}
