package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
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
import io.concordat.engine.internal.log.ExecutionRules;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What a state machine throws is the result of the command: on every replica, and without any other effect. */
class FailedCommandTest {
    private static final long TTL = 1_000_000;
    private static final LogEntry GENESIS = LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS);

    private final TestGroup log = new TestGroup();
    private final TestClient client = TestGroup.client("a");
    private final GroupMachine replica = replica();

    private static GroupMachine replica() {
        GroupMachine machine = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), Names::new);
        machine.apply(GENESIS);
        return machine;
    }

    /** Keeps names in keyed state and, as many machines do, an index of them that {@link #open} only adds to. */
    static final class Names implements StateMachine {
        private final TreeSet<String> index = new TreeSet<>();
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
            own.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> index.add(key.toUtf8()));
        }

        @Override
        public Bytes apply(Command command) {
            String text = command.bytes().toUtf8();
            String name = text.substring(text.indexOf(' ') + 1);
            index.add(name);
            state.put(Bytes.utf8(name), Bytes.EMPTY);
            if (text.startsWith("remove ")) {
                index.remove(name);
                state.remove(Bytes.utf8(name));
            }
            command.emit(command.session(), Bytes.utf8("added " + name));
            switch (text.split(" ")[0]) {
                case "throw" -> throw new IllegalArgumentException("planned");
                case "assert" -> throw new AssertionError("planned");
                case "overflow" -> throw new StackOverflowError("planned");
                case "event" -> {
                    command.emit(command.session(), null);
                    return Bytes.EMPTY;
                }
                case "null" -> {
                    return null;
                }
                default -> {
                    return Bytes.utf8(String.join("+", index));
                }
            }
        }

        @Override
        public boolean isFast(Bytes request) {
            return request.get(0) == 'a';
        }

        @Override
        public Bytes query(Query query) {
            switch (query.bytes().toUtf8()) {
                case "write" -> state.put(Bytes.utf8("forbidden"), Bytes.EMPTY);
                case "assert" -> throw new AssertionError("planned");
                case "overflow" -> throw new StackOverflowError("planned");
                default -> {
                    return Bytes.utf8(String.join("+", index));
                }
            }
            return Bytes.EMPTY;
        }
    }

    @Test
    void R78a_F09_anExceptionIsTheResultOfItsCommandAndChangesNothingElse() {
        LogEntry batch =
                log.entry(1, client.open(TTL), client.commands(1, "add x", "throw y", "assert z", "null n", "add w"));
        Applied applied = replica.apply(batch);

        assertThat(TestGroup.describe(applied.results().get(1))).isEqualTo("x FAILED FAILED FAILED w+x");
        assertThat(applied.events().get(0).events()).containsExactly(Bytes.utf8("added x"), Bytes.utf8("added w"));
        assertThat(replica.query(Bytes.EMPTY)).isEqualTo(Bytes.utf8("w+x"));

        GroupMachine other = replica();
        assertThat(other.apply(batch)).isEqualTo(applied);
        assertThat(other.freeze().root()).isEqualTo(replica.freeze().root());
    }

    /** Keeps an index that is costly to build, and takes back what a command has added to it. */
    private static final class Undoing implements StateMachine {
        private final TreeSet<String> index = new TreeSet<>();
        private KeyedState state;
        private String last = "";
        private int opened;

        @Override
        public void open(KeyedState own) {
            state = own;
            opened++;
        }

        @Override
        public Bytes apply(Command command) {
            last = command.bytes().toUtf8();
            index.add(last);
            state.put(command.bytes(), Bytes.wrap(new byte[last.equals("large") ? 2 << 20 : 0]));
            if (last.startsWith("throw")) {
                throw new IllegalArgumentException("planned");
            }
            return Bytes.utf8(String.join("+", index));
        }

        @Override
        public boolean rolledBack() {
            assertThat(state.get(Bytes.utf8(last))).isNull();
            index.remove(last);
            if (last.equals("throw twice")) {
                throw new IllegalArgumentException("planned");
            }
            return true;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @Test
    void aMachineThatUndoesItsFieldsIsNotOpenedAgainAfterAFailedOrRefusedCommand() {
        Undoing undoing = new Undoing();
        Settings small = Settings.of(Map.of("limits.state-bytes", "1MiB"));
        GroupMachine machine = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN.withSettings(small)),
                () -> undoing);
        machine.apply(GENESIS);

        Applied applied = machine.apply(log.entry(1, client.open(TTL), client.commands(1, "a", "throw", "large", "b")));

        assertThat(TestGroup.describe(applied.results().get(1))).isEqualTo("a FAILED STATE_FULL a+b");
        assertThat(undoing.opened).isEqualTo(1);

        machine.apply(log.entry(2, client.commands(5, "throw twice")));
        assertThat(undoing.opened).isEqualTo(2);
    }

    @Test
    void F09_anEventThatIsMissingFailsItsCommandAndLeavesNoEventBefore() {
        Applied applied = replica.apply(log.entry(1, client.open(TTL), client.commands(1, "event x", "add y")));
        assertThat(TestGroup.describe(applied.results().get(1))).isEqualTo("FAILED y");
        assertThat(applied.events().get(0).events()).containsExactly(Bytes.utf8("added y"));
    }

    /** Whether a request takes long is asked before it is executed. */
    @Test
    void F09_aMachineThatCannotDecideWhetherARequestIsFastStopsNothing() {
        assertThat(replica.isFast(Bytes.utf8("add x"))).isTrue();
        assertThat(replica.isFast(Bytes.EMPTY)).isFalse();
    }

    @Test
    void F01_everyLimitThatDecidesAResultIsARule() {
        assertThat(ExecutionRules.of(Limits.DEFAULTS, EpochStart.PLAIN, "").values())
                .containsKeys("limits.session-life-seconds", "limits.name-bytes", "limits.sessions");
    }

    @Test
    void F09_aRetryOfAFailedCommandGetsTheSameAnswer() {
        replica.apply(log.entry(1, client.open(TTL), client.commands(1, "throw y")));
        Applied retried = replica.apply(log.entry(2, client.commands(1, "throw y", "add x")));
        assertThat(TestGroup.describe(retried.results().get(0))).isEqualTo("FAILED x");
    }

    @Test
    void F09_anErrorThatOtherReplicasMayNotMeetStopsTheReplica() {
        LogEntry batch = log.entry(1, client.open(TTL), client.commands(1, "overflow x"));
        assertThatThrownBy(() -> replica.apply(batch)).isInstanceOf(StackOverflowError.class);
        assertThatThrownBy(replica::freeze).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void F11_aQueryInTheLogThatFailsIsAnsweredWithAnErrorAndStopsNoReplica() {
        replica.apply(log.entry(1, client.open(TTL), client.commands(1, "add x")));
        for (String query : List.of("write", "assert", "overflow")) {
            BundleResult result =
                    replica.apply(log.entry(2, client.query(query))).results().get(0);
            assertThat(TestGroup.describe(result)).isEqualTo("INTERNAL");
        }
        assertThat(replica.query(Bytes.EMPTY)).isEqualTo(Bytes.utf8("x"));
        assertThat(replica.apply(log.entry(3, client.commands(2, "add y"))).results())
                .hasSize(1);
    }

    /** Sets a timer per command; handles one due timer per call, and none of those that are called "stuck". */
    private static final class Timers implements StateMachine {
        private final List<String> fired = new ArrayList<>();
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            state.put(command.bytes(), Bytes.EMPTY);
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            List<String> left = new ArrayList<>();
            state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> left.add(key.toUtf8()));
            return Bytes.utf8(String.join("+", left));
        }

        @Override
        public long nextDeadline() {
            return query(new Query(Bytes.EMPTY, 0, 0)).isEmpty() ? Long.MAX_VALUE : 10;
        }

        @Override
        public void expire(Expiry due) {
            String first = query(new Query(Bytes.EMPTY, 0, 0)).toUtf8().split("\\+")[0];
            state.remove(Bytes.utf8(first));
            if (first.startsWith("throw")) {
                throw new IllegalStateException("planned");
            }
            if (first.startsWith("stuck")) {
                state.put(Bytes.utf8(first), Bytes.EMPTY);
            }
            fired.add(first);
        }
    }

    private static GroupMachine timers() {
        GroupMachine machine = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), Timers::new);
        machine.apply(GENESIS);
        return machine;
    }

    @Test
    void F09_timersThatShareTheirClusterTimeAllExpire() {
        GroupMachine machine = timers();
        machine.apply(log.entry(1, client.open(TTL), client.commands(1, "a", "b", "c")));
        machine.apply(log.entry(10));
        assertThat(machine.query(Bytes.EMPTY)).isEqualTo(Bytes.EMPTY);
        assertThat(machine.nextDeadline()).isEqualTo(1 + TTL);
    }

    @Test
    void F09_aTimerThatCannotExpireIsTriedAgainLaterAndStopsNothing() {
        for (String failing : List.of("throw", "stuck")) {
            TestGroup entries = new TestGroup();
            GroupMachine machine = timers();
            machine.apply(entries.entry(1, client.open(3_600_000_000_000L), client.commands(1, "a", failing)));
            Applied applied = machine.apply(entries.entry(10, client.commands(3, "d")));
            assertThat(applied.results().get(0).count()).isEqualTo(1);
            assertThat(machine.query(Bytes.EMPTY)).isEqualTo(Bytes.utf8("d+" + failing));
            // No earlier than a second of cluster time later, on every replica.
            assertThat(machine.nextDeadline()).isEqualTo(1_000_000_010L);
            machine.apply(entries.entry(999_999_999L));
            assertThat(machine.query(Bytes.EMPTY)).isEqualTo(Bytes.utf8("d+" + failing));
            machine.apply(entries.entry(1_000_000_010L));
            assertThat(machine.query(Bytes.EMPTY)).isEqualTo(Bytes.utf8(failing));
        }
    }
}
