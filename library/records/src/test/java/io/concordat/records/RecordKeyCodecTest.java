package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RecordKeyCodecTest {
    private static final List<String> TEXTS =
            List.of("", "\0", "\0\0", "a", "a\0", "ab", "b", "\u00fd", "\u00fe", "\u00ff", "\ud83d\ude00", "\uffff");

    record Place(@Descending int priority, long number) {}

    record Name(@Descending String last, String first) {}

    record Entry(@Descending Name name, boolean open) {}

    record Tagged(List<String> tags) {}

    record Chain(int value, Chain next) {}

    @Test
    void scalarsSortAsTheyCompare() throws Exception {
        sortsNaturally(boolean.class, List.of(false, true));
        sortsNaturally(Byte.class, List.of(Byte.MIN_VALUE, (byte) -1, (byte) 0, Byte.MAX_VALUE));
        sortsNaturally(Short.class, List.of(Short.MIN_VALUE, (short) -1, (short) 256, Short.MAX_VALUE));
        sortsNaturally(Character.class, List.of('\0', 'a', '\u8000', '\uffff'));
        sortsNaturally(Integer.class, List.of(Integer.MIN_VALUE, -10, -1, 0, 9, 10, Integer.MAX_VALUE));
        List<Long> longs = List.of(Long.MIN_VALUE, -10L, -1L, 0L, 9L, 10L, Long.MAX_VALUE);
        sortsNaturally(Long.class, longs);
        sorts(KeyCodec.LONG, longs, Comparator.naturalOrder());
        sortsNaturally(Float.class, List.of(Float.NEGATIVE_INFINITY, -1.5f, -0f, 0f, Float.MIN_VALUE, Float.NaN));
        sortsNaturally(Double.class, List.of(Double.NEGATIVE_INFINITY, -2.0, -1.5, -0.0, 0.0, 1e300, Double.NaN));
        sortsNaturally(String.class, TEXTS);
        sortsNaturally(
                Bytes.class,
                List.of("", "00", "0000", "7f", "fd", "fe", "ff", "ff00").stream()
                        .map(Bytes::fromHex)
                        .toList());
        sortsNaturally(DayOfWeek.class, List.of(DayOfWeek.values()));
        sortsNaturally(UUID.class, List.of(new UUID(-1, 5), new UUID(0, -1), new UUID(0, 1), new UUID(1, 0)));
        sortsNaturally(Instant.class, List.of(Instant.MIN, Instant.ofEpochMilli(-1), Instant.EPOCH, Instant.MAX));
        sortsNaturally(Duration.class, List.of(Duration.ofNanos(-1), Duration.ZERO, Duration.ofDays(1)));
        sortsNaturally(LocalDate.class, List.of(LocalDate.MIN, LocalDate.EPOCH, LocalDate.MAX));
    }

    @Test
    void recordsSortByTheirComponentsInEitherDirection() throws Exception {
        List<Entry> entries = new ArrayList<>();
        for (String last : TEXTS) {
            for (String first : TEXTS.subList(0, 5)) {
                entries.add(new Entry(new Name(last, first), false));
                entries.add(new Entry(new Name(last, first), true));
            }
        }
        Comparator<Name> names = Comparator.comparing(Name::last).reversed().thenComparing(Name::first);
        sorts(
                RecordKeyCodec.of(Entry.class),
                entries,
                Comparator.comparing(Entry::name, names.reversed()).thenComparing(Entry::open));
    }

    @Test
    void storedKeysKeepTheirBytes() {
        assertThat(RecordKeyCodec.of(Place.class).encode(new Place(9, 1)).toHex())
                .isEqualTo("7ffffff68000000000000001");
        assertThat(RecordKeyCodec.of(Name.class).encode(new Name("a", "\u20ac")).toHex())
                .isEqualTo("9dffff20ac00");
    }

    @Test
    void aPrefixHoldsExactlyTheKeysWithTheseFirstComponents() {
        RecordKeyCodec<Name> codec = RecordKeyCodec.of(Name.class);
        KeyRange range = codec.prefix("a");
        assertThat(TEXTS.stream().filter(last -> {
                    Bytes key = codec.encode(new Name(last, "x"));
                    return key.compareTo(range.start()) >= 0 && key.compareTo(range.end()) < 0;
                }))
                .containsExactly("a");
    }

    @Test
    void mistakesNameTheComponent() {
        RecordKeyCodec<Place> places = RecordKeyCodec.of(Place.class);
        assertThatThrownBy(() -> RecordKeyCodec.of(Tagged.class)).hasMessageContaining("List in Tagged.tags");
        assertThatThrownBy(() -> RecordKeyCodec.of(Chain.class)).hasMessageContaining("Chain.next");
        assertThatThrownBy(() -> RecordKeyCodec.of(Name.class).encode(new Name("a", null)))
                .hasMessageContaining("Name.first must be a String, not null");
        assertThatThrownBy(() -> places.prefix(1, 2)).hasMessageContaining("Place.number must be a Long");
        assertThatThrownBy(() -> places.prefix(1, 2L, 3)).hasMessageContaining("has 2 components");
        assertThatThrownBy(() -> places.decode(Bytes.utf8("short"))).isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> RecordKeyCodec.of(DayOfWeek.class).decode(Bytes.fromHex("8009")))
                .isInstanceOf(MalformedException.class);
    }

    private static <K extends Comparable<? super K>> void sortsNaturally(Class<K> type, List<K> keys) throws Exception {
        sorts(RecordKeyCodec.of(type), keys, Comparator.naturalOrder());
    }

    private static <K> void sorts(KeyCodec<K> codec, List<K> keys, Comparator<K> order) throws Exception {
        for (K key : keys) {
            assertThat(codec.decode(codec.encode(key))).isEqualTo(key);
        }
        assertThat(keys.stream().map(codec::encode)).doesNotHaveDuplicates();
        assertThat(keys.stream().sorted(Comparator.comparing(codec::encode)))
                .containsExactlyElementsOf(keys.stream().sorted(order).toList());
    }
}
