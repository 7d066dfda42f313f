package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.KeyCodec;
import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.search.KeyMatch;
import io.concordat.cli.internal.search.KeySearch;
import io.concordat.cli.internal.search.SearchTerm;
import io.concordat.records.Descending;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordKeyCodec;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator types is found in the bytes that the real codecs write. */
class SearchTest {
    private static final String ID = "3f2b8c1e-5a47-4d09-9c63-7e1f0a2b4c5d";
    private static final LocalDate DAY = LocalDate.of(2030, 1, 31);
    private static final Key KEY = new Key("Verträge", 42, UUID.fromString(ID), DAY, Phase.OPEN);
    private static final Bytes ORDER = RecordCodec.of(Order.class)
            .encode(new Order(
                    KEY,
                    new BigDecimal("-1234.50"),
                    Instant.parse("2031-05-06T14:00:00Z"),
                    "notes\\2026 \"Straße\"\n",
                    Bytes.concat(Bytes.fromHex("00c3"), Bytes.utf8("alice"))));

    public enum Phase {
        OPEN
    }

    public record Key(String name, @Descending int revision, UUID owner, LocalDate day, Phase phase) {}

    public record Order(Key key, BigDecimal amount, Instant at, String note, Bytes scan) {}

    public record Before(String name) {}

    public record After(String title) {}

    @ParameterizedTest
    @ValueSource(
            strings = {
                ID,
                "{3F2B8C1E-5A47-4D09-9C63-7E1F0A2B4C5D}",
                "3f2b8c1e-5a47",
                "owner=" + ID,
                "-1234.500",
                "-1,234.5",
                "−1.234,50 €",
                "-1.2345E+03",
                "amount=-1234.5",
                "\"amount\": -1234.50",
                "\"amount\":-12",
                "31.01.2030",
                "1/31/2030",
                "31 Jan 2030",
                "2031-05-06 14:00",
                "2031-05-06T16:00:00+0200",
                "OPEN",
                "notes\\2026",
                "notes\\\\2026",
                "\"Straße\"",
                "Vertra\u0308ge",
                "Vertr\\u00e4ge",
                "alice"
            })
    void aCommandIsFoundWithoutItsClasses(String typed) {
        assertThat(new SearchTerm(typed, false).occursIn(ShownBytes.value(ORDER)))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "3f2b8c1e-5a48",
                "1,234.50",
                "revision=4",
                "amount=42",
                "30.01.2030",
                "\"notes\"",
                "open",
                "damount",
                "1e999999999",
                "[(\\"
            })
    void whatACommandLacksIsNotFound(String typed) {
        assertThat(new SearchTerm(typed, false).occursIn(ShownBytes.value(ORDER)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "2031-05-06 14:00 UTC,true",
        "2031-05-06 14:00,true",
        "2031-05-07 00:00 +10,true",
        "at=2031-05-06 16:00 Europe/Berlin,true",
        "2031-05-06T14:00:07Z,true",
        "2031-05-06T14:00:07.12Z,true",
        "2031-05-06T14:00:07.120Z,false",
        "2031-05-06T14:00:00Z,false",
        "2031-05-06 13:59 UTC,false",
        "2031-05-06 14:00 +01,false"
    })
    void aTimeMatchesAtTheTypedPrecisionInAnyZone(String typed, boolean found) {
        assertThat(List.of("2031-05-06T14:00:07.123456Z", "2031-05-06T16:00:07.123+02:00[Europe/Berlin]"))
                .allMatch(stored -> new SearchTerm(typed, false).occursIn(Map.of("at", stored)) == found);
    }

    @Test
    void aTimeIsFoundWithinATextButIsNotTheKeyOfALaterMoment() {
        SearchTerm minute = new SearchTerm("2031-05-06 14:00 UTC", false);
        assertThat(minute.occursIn("due 2031-05-06T14:00:07Z.")).isTrue();
        assertThat(minute.is("2031-05-06T14:00:07Z")).isFalse();
    }

    @Test
    void caseIsIgnoredOnRequest() {
        assertThat(List.of("open", "STRASSE", "Alice"))
                .allMatch(typed -> new SearchTerm(typed, true).occursIn(ShownBytes.value(ORDER)));
        assertThat(finds(new KeySearch("VERTRÄGE", KeyMatch.COMPONENTS, true), RecordKeyCodec.of(Key.class), KEY))
                .containsOnly(true);
    }

    @Test
    void aValueThatIsTooLargeToShowIsSearchedToItsEnd() {
        Bytes huge = Bytes.concat(Bytes.wrap(new byte[3 << 20]), Bytes.utf8("alice"));
        assertThat(ShownBytes.contains(new SearchTerm("alice", false), huge, ShownBytes.value(huge), null))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "COMPONENTS|Verträge|true",
                "COMPONENTS|Verträge, 42|true",
                "COMPONENTS|Vertra\u0308ge/42|true",
                "COMPONENTS|revision=42|true",
                "COMPONENTS|" + ID + "|true",
                "COMPONENTS|31.01.2030|true",
                "COMPONENTS|Key[name=Verträge, revision=42]|true",
                "COMPONENTS|{\"name\":\"Verträge\",\"revision\":42}|true",
                "COMPONENTS|Vertr|false",
                "COMPONENTS|träge|false",
                "COMPONENTS|Verträge,41|false",
                "PREFIX|Vertr|true",
                "PREFIX|Verträge,42,3F2B8C1E-5|true",
                "PREFIX|42|false",
                "PART|träg|true",
                "PART|3f2b8c1e|true",
                "PART|Akte|false"
            })
    void aRecordKeyIsFoundWithAndWithoutItsCodec(KeyMatch match, String typed, boolean found) {
        assertThat(finds(new KeySearch(typed, match, false), RecordKeyCodec.of(Key.class), KEY))
                .containsOnly(found);
    }

    @Test
    void aNumberFindsOnlyItsOwnKey() {
        List<Long> numbers =
                List.of(Long.MIN_VALUE + 7, -43L, -1L, 0L, 1L, 4L, 42L, 420L, 1L << 25, 1_896_098_400_000L, 441L);
        for (long typed : numbers) {
            KeySearch search = new KeySearch(Long.toString(typed), KeyMatch.COMPONENTS, false);
            for (long key : numbers) {
                assertThat(finds(search, KeyCodec.LONG, key))
                        .as("%d in %d", typed, key)
                        .containsOnly(typed == key);
            }
        }
    }

    @Test
    void aTextKeyIsNotTakenForANumberOrARecord() {
        assertThat(List.of("042", "42.0", "a,42"))
                .noneMatch(key -> finds(new KeySearch("42", KeyMatch.COMPONENTS, false), Codec.UTF8, key)
                        .contains(true));
    }

    @Test
    void aValueIsDecodedByTheVersionThatWroteIt() {
        Codec<Before> before = RecordCodec.of(Before.class);
        assertThat(decoded(before.encode(new Before("a")), before, RecordCodec.of(After.class)))
                .isEqualTo(Map.of("name", "a"));
        assertThat(decoded(Bytes.fromHex("ff"), before)).isNull();
    }

    /** Without the codec, and with it. */
    private static <K> List<Boolean> finds(KeySearch search, Codec<K> codec, K key) {
        Bytes bytes = codec.encode(key);
        Object shown = ShownBytes.textOrHex(bytes);
        return List.of(search.matches(shown, null), search.matches(shown, decoded(bytes, codec)));
    }

    private static @Nullable Object decoded(Bytes bytes, Codec<?>... oldestFirst) {
        VersionedCodec versions = new VersionedCodec();
        Stream.of(oldestFirst).forEach(versions::addNewer);
        Map<String, @Nullable Object> row = new HashMap<>();
        versions.decode(bytes, "value", row);
        return row.get("value");
    }
}
