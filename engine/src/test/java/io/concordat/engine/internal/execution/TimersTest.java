package io.concordat.engine.internal.execution;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.DateTimers;
import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.api.Timers;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.ScriptedGroup.Home;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The timers that the engine drives. */
class TimersTest {
    private KeyedState state;
    private Timers<String> timers;
    private StateMap<String> ran;
    private BiConsumer<String, Expiry> callback = (key, at) -> {};

    private void open(KeyedState opened) {
        state = opened;
        ran = new StateMap<>(opened, "ran", Codec.UTF8);
        timers = new Timers<>(opened, "timers", Codec.UTF8, (key, at) -> {
            ran.put(key, "");
            callback.accept(key, at);
        });
    }

    private List<String> ran() {
        return ran.entries(KeyRange.all()).stream().map(Map.Entry::getKey).toList();
    }

    @ParameterizedTest
    @EnumSource(Home.class)
    void aTimerRunsAfterItsDelayOrAtItsDateAndTheGroupAsksForThatBatch(Home home) {
        ScriptedGroup group = new ScriptedGroup(home, this::open);
        group.run(command -> {
            timers.after("delay", ofSeconds(2), command);
            timers.at("date", command.date().plusSeconds(3), command);
            timers.at("moved", command.date().plusSeconds(1), command);
            timers.after("moved", ofSeconds(4), command);
            timers.after("cancelled", ofSeconds(1), command);
            assertThat(timers.cancel("cancelled")).isTrue();
        });
        List<String> seen = new ArrayList<>();
        callback = (key, at) -> seen.add(key + " " + at.clusterNanos() / 1_000_000);
        while (timers.count() > 0) {
            group.restart("1", this::open);
            group.pass(Duration.ofNanos(Math.max(0, group.machine.nextDeadline() - group.now.toNanos())));
        }
        assertThat(seen).containsExactly("delay 2000", "date 3000", "moved 4000");
    }

    @Test
    void nothingOverflows() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, this::open);
        group.pass(ofSeconds(1));
        group.run(command -> {
            timers.after("never", ofSeconds(Long.MAX_VALUE), command);
            timers.after("almost never", Duration.ofNanos(Long.MAX_VALUE), command);
            timers.after("long ago", ofSeconds(Long.MIN_VALUE), command);
            timers.at("last", Instant.MAX, command);
            timers.at("first", Instant.MIN, command);
        });
        group.pass(ofSeconds(10));
        assertThat(ran()).containsExactly("first", "long ago");
    }

    @Test
    void aBatchRunsABoundedNumberAndACommandCanAskWhetherItsTimerIsDue() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, this::open);
        group.run(command -> IntStream.range(1_000, 4_500).forEach(i -> timers.after("t" + i, ofSeconds(1), command)));
        assertThat(group.ask(command -> timers.isDue("t4499", command))).isEqualTo("false");

        group.now = ofSeconds(1);
        assertThat(group.ask(command -> ran().size() + " " + timers.isDue("t4499", command)))
                .isEqualTo("1000 true");
        assertThat(group.settle()).isEqualTo(3);
        assertThat(ran()).hasSize(3_500);
    }

    @Test
    void timersThatSetThemselvesIntoThePastStarveNoOthers() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, this::open);
        Instant past = ScriptedGroup.FIRST_DATE.minusSeconds(3_600);
        callback = (key, at) -> {
            if (key.startsWith("date")) {
                timers.at(key, past, at);
            } else if (key.startsWith("delay")) {
                timers.after(key, Duration.ofHours(-1), at);
            }
        };
        group.run(command -> {
            for (int i = 0; i < 1_000; i++) {
                timers.at("date " + i, past, command);
                timers.after("delay " + i, Duration.ZERO, command);
            }
            timers.at("other date", command.date().plusMillis(5), command);
            timers.after("other delay", ofMillis(5), command);
        });
        for (int batch = 0; batch < 10; batch++) {
            group.pass(ofMillis(1));
        }
        assertThat(ran()).contains("other date", "other delay");
    }

    @ParameterizedTest
    @EnumSource(Home.class)
    void aCallbackThatThrowsIsUndoneAloneAndRepeatedAfterGrowingPauses(Home home) {
        ScriptedGroup group = new ScriptedGroup(home, this::open);
        List<Long> attempts = new ArrayList<>();
        callback = (key, at) -> {
            if (key.equals("b") && attempts.add(at.clusterNanos() / 1_000_000_000) && attempts.size() < 5) {
                throw new IllegalStateException("not yet");
            }
        };
        group.run(command -> Stream.of("a", "b", "c")
                .forEach(key -> timers.at(key, command.date().plusSeconds(1), command)));
        group.pass(ofSeconds(1));

        assertThat(ran()).containsExactly("a", "c");
        assertThat(group.warnings().get(Condition.TIMER_FAILED)).contains("the timers 'timers'", "for the key 'b'");
        assertThat(group.ask(command -> timers.isDue("b", command))).isEqualTo("true");
        for (int second = 0; second < 20; second++) {
            group.restart("1", this::open);
            group.pass(ofSeconds(1));
        }
        assertThat(attempts).containsExactly(1L, 2L, 4L, 8L, 16L);
        assertThat(ran()).containsExactly("a", "b", "c");
        assertThat(group.warnings()).isEmpty();
    }

    @Test
    void aTimerThatAnEarlierCallbackCancelsOrMovesDoesNotRun() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, this::open);
        callback = (key, at) -> {
            timers.cancel("b");
            timers.after("c", ofSeconds(9), at);
        };
        group.run(command -> Stream.of("a", "b", "c").forEach(key -> timers.after(key, ofSeconds(1), command)));
        group.pass(ofSeconds(1));
        assertThat(ran()).containsExactly("a");
    }

    @Test
    void aFailedCallbackFindsItsSetInAMachineThatOpensOtherMaps() {
        Bytes tenant = Bytes.utf8("tenant");
        Consumer<KeyedState> withTenants = opened -> {
            if (opened.get(tenant) != null) {
                var unused = new StateMap<>(opened.scoped(Bytes.utf8("a")), "own", Codec.UTF8);
            }
            open(opened);
        };
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, withTenants);
        group.run(command -> state.put(tenant, Bytes.EMPTY));
        group.restart("1", withTenants);
        callback = (key, at) -> assertThat(key).isEqualTo("right");
        group.run(command -> {
            state.remove(tenant);
            timers.after("failing", ofSeconds(1), command);
            timers.after("right", ofSeconds(1), command);
        });
        group.pass(ofSeconds(1));

        assertThat(ran()).containsExactly("right");
        assertThat(group.warnings()).containsKey("timer-failed");
    }

    @Test
    void aKeyThatBothOlderClassesHaveStoredRunsTwice() {
        List<String> seen = new ArrayList<>();
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, opened -> state = opened);
        group.run(command -> {
            new StateTimers(state, "timers").set("k", 1);
            new DateTimers(state, "timers").set("k", command.date().plusSeconds(20));
        });
        callback = (key, at) -> seen.add(key);
        group.activate("2", this::open);
        group.pass(ofSeconds(1));
        group.pass(ofSeconds(30));

        assertThat(seen).containsExactly("k", "k");
    }

    @Test
    void aSetAdoptsTheStoredTimersOfItsName() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, opened -> state = opened);
        group.run(command -> {
            new StateTimers(state, "timers").set("delay", ofSeconds(1).toNanos());
            new DateTimers(state, "timers").set("date", command.date().plusSeconds(1));
        });
        group.activate("2", this::open);
        group.pass(ofSeconds(1));
        assertThat(ran()).containsExactly("date", "delay");
    }

    @Test
    void aSetThatACommandMakesIsRefused() {
        new ScriptedGroup(Home.HEAP, this::open)
                .run(command -> assertThatThrownBy(() -> new Timers<>(state, "late", Codec.UTF8, callback))
                        .hasMessageContaining("create the timers 'late' in open()"));
    }

    @Test
    void aMachineThatCannotUndoOpensButIsNotAdmitted() {
        StateMachine own = new StateMachine() {
            @Override
            public void open(KeyedState opened) {
                TimersTest.this.open(opened);
            }

            @Override
            public Frozen freeze() {
                return out -> out.write(1);
            }

            @Override
            public Bytes apply(Command command) {
                return Bytes.EMPTY;
            }

            @Override
            public Bytes query(Query query) {
                return Bytes.EMPTY;
            }
        };
        GroupMachine restarted = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), () -> own);

        assertThatThrownBy(restarted.schema()::admit)
                .hasMessageContaining("a callback of Timers that throws must be undone");
    }
}
