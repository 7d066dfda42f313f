package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.GroupMachine.Applied;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that only adds meets a bound, and the others still write. */
class StateQuotaTest {
    private static final Settings SMALL =
            Settings.of(Map.of("limits.state-bytes", "1MiB", "limits.state-bytes-per-client", "10KiB"));

    private final TestGroup log = new TestGroup();
    private final GroupMachine machine = GroupMachine.empty(
            OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN.withSettings(SMALL)),
            FailedCommandTest.Names::new);
    private final TestClient greedy = TestGroup.client("greedy");
    private final TestClient other = TestGroup.client("other");

    /** Derives nothing from its keyed state. */
    private static final class Plain implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            state.put(command.bytes(), Bytes.wrap(new byte[20_000]));
            if (command.bytes().equals(Bytes.utf8("waived"))) {
                command.waiveStateLimits();
            }
            return Bytes.EMPTY;
        }

        @Override
        public boolean keyedOnly(Bytes command) {
            return true;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.utf8(state.get(query.bytes()) == null ? "absent" : "there");
        }
    }

    /** To open one takes as long as the state is large, and clients may repeat the command. */
    @Test
    void X2_aRefusedCommandThatChangesKeyedStateAloneOpensNoNewMachine() {
        AtomicInteger made = new AtomicInteger();
        GroupMachine plain = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN.withSettings(SMALL)), () -> {
                    made.incrementAndGet();
                    return new Plain();
                });
        plain.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        int before = made.get();
        Applied refused = plain.apply(log.entry(1, greedy.open(1_000_000), greedy.commands(1, "x", "y")));
        assertThat(TestGroup.describe(refused.results().get(1))).isEqualTo("STATE_FULL STATE_FULL");
        assertThat(plain.query(Bytes.utf8("x"))).isEqualTo(Bytes.utf8("absent"));
        assertThat(made).hasValue(before);
    }

    @ParameterizedTest
    @CsvSource({"3,absent", "4,there"})
    void aMachineCanWaiveTheLimitsForOneCommandFromTheFourthRevisionOn(int revision, String expected) {
        GroupMachine plain = GroupMachine.empty(
                OldEpochRules.terms(
                        TestGroup.CONTEXT,
                        Limits.DEFAULTS,
                        EpochStart.PLAIN.withRevision(revision).withSettings(SMALL)),
                Plain::new);
        plain.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        plain.apply(log.entry(1, greedy.open(1_000_000), greedy.commands(1, "waived", "next")));
        assertThat(plain.query(Bytes.utf8("waived"))).isEqualTo(Bytes.utf8(expected));
        assertThat(plain.query(Bytes.utf8("next"))).isEqualTo(Bytes.utf8("absent"));
    }

    private String run(LogEntry entry) {
        return TestGroup.describe(machine.apply(entry).results().get(0));
    }

    @Test
    void X2_aClientThatOnlyAddsIsRefusedAndAnotherStillWrites() {
        machine.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        machine.apply(log.entry(1, greedy.open(1_000_000), other.open(1_000_000)));
        int added = 0;
        String answer = "";
        while (!answer.equals("STATE_FULL") && added < 1_000) {
            added++;
            answer = run(log.entry(2, greedy.commands(added, added - 1, "add " + (1_000 + added))));
        }
        assertThat(added).isBetween(50, 70);
        assertThat(run(log.entry(3, other.commands(1, "add mine")))).isNotEqualTo("STATE_FULL");
        assertThat(run(log.entry(4, greedy.commands(added + 1, added, "remove 1001"))))
                .isNotEqualTo("STATE_FULL");
        assertThat(run(log.entry(5, greedy.commands(added + 2, added + 1, "add again"))))
                .isNotEqualTo("STATE_FULL");
    }
}
