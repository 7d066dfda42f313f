package io.concordat.engine.internal.execution;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMap;
import io.concordat.api.Timers;
import io.concordat.change.internal.EpochStart;
import io.concordat.engine.internal.execution.ScriptedGroup.Home;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What needs the date is refused or waits in a batch without one, and everything else goes on. */
class UndatedBatchTest {
    private final List<String> ran = new ArrayList<>();
    private StateMap<String> values;
    private Timers<String> timers;

    private void open(KeyedState state) {
        values = new StateMap<>(state, "values", Codec.UTF8);
        timers = new Timers<>(state, "timers", Codec.UTF8, (key, at) -> {
            values.put(key, "");
            ran.add(key.startsWith("plain") ? key : key + " " + at.date().getEpochSecond() % 60);
        });
    }

    @ParameterizedTest
    @EnumSource(Home.class)
    void aCommandThatReadsTheDateIsRefusedEvenIfItCatchesTheException(Home home) {
        ScriptedGroup group = new ScriptedGroup(home, this::open);
        group.dated = false;

        assertThat(group.ask(command -> {
                    values.put("bid", "");
                    try {
                        return command.date();
                    } catch (DateTimeException e) {
                        return "accepted";
                    }
                }))
                .startsWith("NO_DATE ")
                .contains("try again");
        assertThat(group.ask(command -> values.get("bid") + " " + command.hasDate()))
                .isEqualTo("null false");
    }

    @Test
    void revisionTenFailsSuchACommand() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, EpochStart.PLAIN.withRevision(10), this::open);
        group.dated = false;

        assertThat(group.ask(Command::date)).startsWith("FAILED ");
    }

    @Test
    void askingWhetherADateTimerIsDueNeedsTheDate() {
        ScriptedGroup group = new ScriptedGroup(Home.HEAP, this::open);
        group.run(command -> {
            timers.at("lot", command.date().plusSeconds(1), command);
            timers.after("plain", ofSeconds(60), command);
        });
        group.dated = false;
        group.pass(ofSeconds(2));

        assertThat(group.ask(command -> timers.isDue("lot", command))).startsWith("NO_DATE ");
        assertThat(group.ask(command -> timers.isDue("plain", command) + " " + timers.isDue("none", command)))
                .isEqualTo("false false");
    }

    @ParameterizedTest
    @EnumSource(Home.class)
    void timersThatNeedTheDateWaitInTheirOrderWithoutFailing(Home home) {
        ScriptedGroup group = new ScriptedGroup(home, this::open);
        group.run(command -> {
            timers.at("lot", command.date().plusSeconds(1), command);
            timers.after("z", ofSeconds(1), command);
            timers.after("a", ofSeconds(2), command);
            timers.after("cancelled", ofSeconds(2), command);
            timers.after("plain", ofSeconds(3), command);
        });
        group.dated = false;
        group.pass(ofSeconds(4));

        assertThat(group.settle()).as("further batches").isLessThanOrEqualTo(1);
        assertThat(ran).containsExactly("plain");
        assertThat(group.warnings()).isEmpty();
        assertThat(group.ask(c -> values.get("a") + " " + timers.isDue("a", c) + " " + timers.cancel("cancelled")))
                .isEqualTo("null true true");

        group.restart("1", this::open);
        group.dated = true;
        group.pass(ofSeconds(1));
        assertThat(ran).containsExactly("plain", "z 5", "a 5", "lot 5");
    }
}
