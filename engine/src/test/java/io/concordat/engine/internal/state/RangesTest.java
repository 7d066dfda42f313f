package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges, and the maps and timers that are built on them. */
@Tag("slow")
class RangesTest {
    private static final byte[] LETTERS = {0, 1, 100, (byte) 200, (byte) 254, (byte) 255};

    private final MerkleState state = new MerkleState(TreeState.EMPTY);

    private record At(long clusterNanos) implements Expiry {
        @Override
        public void emit(Bytes session, Bytes event) {}
    }

    private static final class Text implements Codec<String> {
        @Override
        public Bytes encode(String value) {
            return Bytes.utf8(value);
        }

        @Override
        public String decode(Bytes bytes) {
            return bytes.toUtf8();
        }
    }

    private static Bytes key(Random random, int longest) {
        byte[] bytes = new byte[random.nextInt(longest + 1)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = LETTERS[random.nextInt(LETTERS.length)];
        }
        return Bytes.wrap(bytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyRangeOfEveryScopeGivesWhatAFilterOfAllKeysGives(boolean tree) {
        Random random = new Random(1);
        MerkleState whole = tree ? state : new MerkleState();
        TreeSet<Bytes> all = new TreeSet<>();
        for (int i = 0; i < 3_000; i++) {
            Bytes key = key(random, 5);
            all.add(key);
            whole.put(key, key);
        }
        for (int round = 0; round < 1_500; round++) {
            Bytes scope = key(random, 1);
            Bytes prefix = key(random, 1);
            Bytes low = key(random, 4);
            Bytes high = random.nextBoolean() ? null : key(random, 4);
            boolean open = random.nextBoolean();
            boolean reversed = random.nextBoolean();
            int limit = random.nextBoolean() ? random.nextInt(40) : Integer.MAX_VALUE;
            List<Bytes> expected = new ArrayList<>();
            Bytes beginning = Bytes.concat(scope, prefix);
            for (Bytes full : all) {
                if (full.length() >= beginning.length()
                        && full.slice(0, beginning.length()).equals(beginning)) {
                    Bytes key = full.slice(scope.length(), full.length() - scope.length());
                    if (key.compareTo(low) >= (open ? 1 : 0)
                            && (high == null || high.compareTo(key) >= (open ? 1 : 0))) {
                        expected.add(key);
                    }
                }
            }
            if (reversed) {
                Collections.reverse(expected);
            }
            expected = expected.subList(0, Math.min(limit, expected.size()));
            KeyRange range = open
                    ? KeyRange.prefix(prefix).after(low)
                    : KeyRange.prefix(prefix).from(low);
            range = high == null ? range : open ? range.before(high) : range.through(high);
            range = (reversed ? range.reversed() : range).limit(limit);
            KeyedState view = whole.scoped(scope);
            List<Bytes> found = new ArrayList<>();

            view.scan(range, (key, value) -> found.add(key));

            assertThat(found).as("%s in %s", range, scope).isEqualTo(expected);
            assertThat(view.count(range)).isEqualTo(expected.size());
            assertThat(view.freeze().first(range))
                    .isEqualTo(found.isEmpty() ? null : Map.entry(found.get(0), Bytes.concat(scope, found.get(0))));
        }
    }

    @Test
    void aMapIsReadInPagesFromEitherEnd() {
        StateMap<String> map = new StateMap<>(state, "m", new Text());
        new StateMap<>(state, "n", new Text()).put("a", "of another map");
        List.of("a", "b1", "b2", "b3", "c").forEach(key -> map.put(key, key + "!"));

        assertThat(map.entries(KeyRange.prefix("b").after("b1").limit(5)))
                .containsExactly(Map.entry("b2", "b2!"), Map.entry("b3", "b3!"));
        assertThat(map.first(KeyRange.all().reversed())).isEqualTo(Map.entry("c", "c!"));
        assertThat(map.first(KeyRange.all().before("a"))).isNull();
        assertThat(map.count(KeyRange.all().from("b2").through("c"))).isEqualTo(3);
        assertThatThrownBy(() -> KeyRange.all().limit(-1)).hasMessageContaining("negative");
    }

    @Test
    void timersRunOnceInTheOrderOfTheirLastDeadlines() {
        StateTimers timers = new StateTimers(state, "t");
        assertThat(timers.nextDeadline()).isEqualTo(Long.MAX_VALUE);
        timers.set("moved", 1);
        timers.set("moved", 30);
        timers.set("b", 20);
        timers.set("a", 20);
        timers.set("past", -5);
        timers.set("cancelled", 2);
        timers.set("later", 31);
        assertThat(List.of(timers.cancel("cancelled"), timers.cancel("cancelled")))
                .containsExactly(true, false);
        assertThat(timers.nextDeadline()).isEqualTo(-5);
        List<String> ran = new ArrayList<>();

        timers.expire(new At(30), ran::add);

        assertThat(ran).containsExactly("past", "a", "b", "moved");
        assertThat(timers.deadline("a")).isEmpty();
        assertThat(new StateTimers(state, "t").deadline("later")).hasValue(31);
        assertThat(timers.count()).isEqualTo(1);
        assertThat(new StateMap<>(state, "t", new Text()).count(KeyRange.all())).isZero();
    }

    @Test
    void theActionOfATimerMaySetAndCancelTimers() {
        StateTimers timers = new StateTimers(state, "t");
        timers.set("first", 1);
        timers.set("second", 2);
        List<String> ran = new ArrayList<>();

        timers.expire(new At(5), key -> {
            ran.add(key);
            timers.cancel("second");
            timers.set(key, 3);
        });

        assertThat(ran).containsExactly("first");
        assertThat(timers.nextDeadline()).isEqualTo(3);
    }
}
