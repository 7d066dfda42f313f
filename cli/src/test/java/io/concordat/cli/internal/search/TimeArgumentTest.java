package io.concordat.cli.internal.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {
    /** A Friday. */
    private static final ZonedDateTime NOW = ZonedDateTime.parse("2030-02-01T16:30+01:00[Europe/Berlin]");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2030-01-31T14:00:00Z",
                "2030-01-31T15:00:00+0100",
                "2030-01-31 15:00:00 +01",
                "2030-01-31 09:00-05:00",
                "2030-01-31 14:00 utc",
                "2030-01-31 15:00:00,000",
                " 2030/1/31  15:00 ",
                "31.01.2030 15:00",
                "1/31/2030 3:00 PM",
                "31 January 2030 15:00",
                "Jan 31, 2030, 3:00pm",
                "Thu Jan 31 14:00:00 UTC 2030",
                "Thu, 31 Jan 2030 14:00:00 GMT",
                "31/Jan/2030:15:00:00 +0100",
                "20300131T140000Z",
                "2030-01-31 23:00 Asia/Tokyo",
                "2030-01-31T15:00+01:00[Europe/Berlin]",
                "2030-01-31 09:00 America/New_York",
                "yesterday 15:00",
                "Thursday 15:00",
                "25.5h",
                "-1d1h30m",
                "1530 minutes ago",
                "@1896098400",
                "1896098400000"
            })
    void oneMomentHasManySpellings(String typed) {
        assertThat(TimeArgument.parse(typed, NOW).instant()).isEqualTo("2030-01-31T14:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2030-02-01", "01.02.2030", "today", "0:00", "12:00 am"})
    void aDayBeginsInTheZoneOfTheHostAndTheUserIsTold(String typed) {
        assertThat(TimeArgument.parse(typed, NOW))
                .isEqualTo(new TimeArgument(Instant.parse("2030-01-31T23:00:00Z"), false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "soon", "811", "2030-02-30", "25:00", "14:00 XYZ", "1 month", "99999999999999999999h"})
    void anythingElseIsRefusedWithExamples(String typed) {
        assertThatThrownBy(() -> TimeArgument.parse(typed, NOW)).hasMessageContaining("such as 2030-01-31T14:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"23:00 UTC", "today 23:00Z", "18:00 America/New_York", "8:00 +09"})
    void todayIsTheDayInTheWrittenZone(String typed) {
        ZonedDateTime afterMidnight = ZonedDateTime.parse("2030-02-01T00:30+01:00");
        assertThat(TimeArgument.parse(typed, afterMidnight).instant()).isEqualTo("2030-01-31T23:00:00Z");
    }

    @Test
    void onlyTheIsoFormNeedsNoNote() {
        assertThat(TimeArgument.parse("2030-07-14T14:00+01:00", NOW).exact()).isTrue();
        assertThat(TimeArgument.parse("2030-07-14 14:00 CET", NOW).exact()).isFalse();
    }

    @Test
    void dayAndMonthAreNotGuessed() {
        assertThatThrownBy(() -> TimeArgument.parse("01/02/2030", NOW))
                .hasMessageContaining("2030-02-01 or 2030-01-02");
    }
}
