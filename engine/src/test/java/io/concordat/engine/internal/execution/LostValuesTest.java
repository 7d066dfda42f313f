package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Index;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.api.Timers;
import io.concordat.api.Zone;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.engine.internal.execution.ScriptedGroup.Home;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Revision 10 drops and changes no value in silence. The logs of earlier ones keep their results. */
class LostValuesTest {
    /** Reads "a" of "a+b", and skips the rest. */
    private static final Codec<String> SKIPPING = new Codec<>() {
        @Override
        public Bytes encode(String value) {
            return Bytes.utf8(value);
        }

        @Override
        public String decode(Bytes bytes) {
            return bytes.toUtf8().substring(0, 1);
        }

        @Override
        public String decodeReportingSkips(Bytes bytes, Skips skips) {
            skips.skipped(String.class, "rest", bytes.toUtf8().endsWith("+0"));
            return decode(bytes);
        }
    };

    private KeyedState state;
    private StateMap<String> map;
    private Timers<String> timers;

    private ScriptedGroup group(Home home, int revision) {
        return new ScriptedGroup(home, EpochStart.PLAIN.withRevision(revision), opened -> {
            state = opened;
            map = new StateMap<>(opened, "map", SKIPPING);
            timers = new Timers<>(opened, "timers", Codec.UTF8, (key, at) -> map.put(key, map.get(key)));
        });
    }

    @ParameterizedTest
    @CsvSource({"HEAP, 8, false", "HEAP, 9, false", "HEAP, 10, true", "DISK, 9, false", "DISK, 10, true"})
    void aStoredComponentThatTheRecordLacksFailsTheCommand(Home home, int revision, boolean fails) {
        ScriptedGroup group = group(home, revision);
        group.run(command -> {
            map.put("lost", "a+b");
            map.put("blank", "a+0");
        });

        assertThat(group.ask(command -> map.get("blank"))).isEqualTo("a");
        assertThat(group.ask(command -> map.get("lost"))).matches(fails ? "FAILED .*" : "a");
    }

    @ParameterizedTest
    @EnumSource(Home.class)
    void itAlsoFailsTheCallbackOfATimer(Home home) {
        ScriptedGroup group = group(home, 10);
        group.run(command -> {
            map.put("lost", "a+b");
            timers.after("lost", Duration.ZERO, command);
        });
        group.pass(Duration.ofMillis(1));

        assertThat(group.ask(command -> new StateMap<>(state, "map", Codec.UTF8).get("lost")))
                .isEqualTo("a+b");
        assertThat(group.warnings()).containsKey("timer-failed");
    }

    @Test
    void anIndexFollowsARowWithSuchAComponent() {
        List<Index<Long, String>> index = new ArrayList<>();
        ScriptedGroup group = group(Home.HEAP, 10);
        group.run(command -> map.put("row", "a+b"));
        group.activate("2", opened -> {
            map = new StateMap<>(opened, "map", SKIPPING);
            index.add(map.index("byLetter", KeyCodec.LONG, value -> (long) value.charAt(0)));
        });
        group.run(command -> map.put("row", "b+0"));

        assertThat(group.ask(command -> index.get(0).first(9))).isEqualTo("[b]");
    }

    @ParameterizedTest
    @CsvSource({"9, 1", "10, 0"})
    void theStateKeepsItsOwnCopyOfALargeArray(int revision, String expected) {
        ScriptedGroup group = group(Home.HEAP, revision);
        Bytes key = Bytes.utf8("page");
        byte[] page = new byte[4096];
        group.run(command -> state.put(key, Bytes.wrap(page)));
        page[0] = 1;

        assertThat(group.ask(command -> state.get(key).get(0))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"8, set", "9, set", "10, FAILED .*"})
    void aDeadlineThatHasOverflowedFailsTheCommand(int revision, String reply) {
        assertThat(group(Home.HEAP, revision).ask(command -> {
                    new StateTimers(state, "leases").set("job", Long.MIN_VALUE + 5);
                    return "set";
                }))
                .matches(reply);
    }

    @ParameterizedTest
    @CsvSource({"10, -06:00", "11, FAILED .*"})
    void aDateBeforeTheRulesOfAZoneFailsTheCommand(int revision, String reply) {
        Zone mexico = Zone.of(ZoneId.of("America/Mexico_City"), Instant.parse("2027-01-01T00:00:00Z"));
        Instant early = Instant.parse("2005-07-01T12:00:00Z");

        assertThat(group(Home.HEAP, revision)
                        .ask(command -> "" + mexico.at(early).getOffset()))
                .matches(reply);
    }

    @ParameterizedTest
    @CsvSource({"9, PT90H", "10, PT1M"})
    void anIdleGroupRecordsItsTimeEachMinuteOnTheWayToATimer(int revision, Duration expected) {
        ScriptedGroup group = group(Home.HEAP, revision);
        group.run(command -> timers.after("trial", Duration.ofDays(30), command));

        assertThat(group.machine.batchDue(Long.MAX_VALUE)).isEqualTo(expected.toNanos());
    }
}
