package io.concordat.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.internal.OldRevisionCall;
import java.time.Duration;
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
    void anEarlierDateIsRightOrRefused() {
        Instant late = Instant.parse("2027-01-01T00:00:00Z");
        for (String id : ZoneId.getAvailableZoneIds()) {
            Zone zone = Zone.of(ZoneId.of(id), late);
            for (int days = 0; days < 40_000; days += 30 + days / 10) {
                Instant instant = late.minus(Duration.ofDays(days));
                try {
                    assertThat(zone.at(instant))
                            .isEqualTo(instant.atZone(ZoneId.of(id)).toOffsetDateTime());
                } catch (IllegalArgumentException refused) {
                    assertThat(days).as(id).isGreaterThan(30);
                }
            }
        }
    }

    @Test
    void aDateBeforeItsRulesIsRefusedExceptInAnOldLog() {
        Zone mexico = Zone.of(ZoneId.of("America/Mexico_City"), Instant.parse("2027-01-01T00:00:00Z"));
        Instant early = Instant.parse("2005-07-01T12:00:00Z");

        assertThatThrownBy(() -> mexico.at(early)).hasMessageContaining("Pass an earlier date to Zone.of");
        assertThatThrownBy(() -> mexico.instantOf(LocalDateTime.parse("2005-07-01T12:00")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(new OldRevisionCall(10, irregular -> {}).run(() -> mexico.at(early)))
                .isEqualTo(early.atOffset(mexico.first()));
    }

    @Test
    void halfPastTwoInBerlinComesOnceOnTheDaysOfBothChanges() {
        Zone berlin = Zone.of(ZoneId.of("Europe/Berlin"), FROM);

        assertThat(berlin.instantOf(LocalDateTime.parse("2021-03-28T02:30"))).isEqualTo("2021-03-28T01:30:00Z");
        assertThat(berlin.instantOf(LocalDateTime.parse("2021-10-31T02:30"))).isEqualTo("2021-10-31T00:30:00Z");
    }
}
