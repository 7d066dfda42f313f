package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.state.MerkleState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The replies and events of all sessions of one client key are bounded together. */
class UnacknowledgedTest {
    private static final int STATE_BYTES = 1 << 20;
    private static final Settings SMALL = Settings.of(Map.of("limits.state-bytes", "1MiB"));

    private final TestGroup log = new TestGroup();
    private final MerkleState state = new MerkleState();
    private final TestClient other = TestGroup.client("other");
    private final List<TestClient> greedy = new ArrayList<>();
    private GroupMachine machine;

    private final class Verbose implements StateMachine {
        private KeyedState own;

        @Override
        public void open(KeyedState keyed) {
            own = keyed;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes large = Bytes.wrap(new byte[20_000]);
            switch (command.bytes().toUtf8()) {
                case "get" -> {
                    return large;
                }
                case "put" -> own.put(Bytes.utf8("key " + command.number()), large);
                default -> greedy.forEach(client -> command.emit(client.session(), large));
            }
            return Bytes.utf8("done");
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    @BeforeEach
    void openSessions() throws Exception {
        restore();
        machine.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        run(other.open(1_000));
        for (int i = 0; i < 100; i++) {
            greedy.add(new TestClient(TestGroup.CONTEXT, "greedy", i));
            run(greedy.get(i).open(1_000));
        }
    }

    private void restore() throws Exception {
        machine = new GroupMachine(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN.withSettings(SMALL)),
                Verbose::new,
                state);
    }

    private String run(Bundle bundle) {
        return TestGroup.describe(machine.apply(log.entry(1, bundle)).results().get(0));
    }

    private long served() {
        return greedy.stream()
                .filter(client -> run(client.commands(1, "get")).equals("big"))
                .count();
    }

    @Test
    void repliesOfOneKeyLeaveRoomForOthers() {
        served();
        assertThat(run(other.commands(1, "put"))).isEqualTo("done");
        assertThat(state.bytes()).isLessThan(STATE_BYTES / 4);
    }

    @Test
    void eventsOfOneKeyLeaveRoomForOthers() {
        run(other.commands(1, "broadcast"));
        assertThat(run(other.commands(2, "put"))).isEqualTo("done");
        assertThat(state.bytes()).isLessThan(STATE_BYTES / 2);
    }

    @Test
    void aRestoredReplicaRefusesTheSameCommands() throws Exception {
        long before = served();
        restore();
        assertThat(served()).isEqualTo(before);
    }

    @Test
    void anAcknowledgementOrTheEndOfASessionMakesRoom() {
        served();
        Bundle waiting = greedy.get(99).commands(1, "get");
        assertThat(run(waiting)).isEqualTo("BUSY");
        assertThat(run(greedy.get(0).commands(2, 1, "get"))).isEqualTo("big");
        run(greedy.get(1).close());
        assertThat(run(waiting)).isEqualTo("big");
    }

    @Test
    void aClientThatAcknowledgesContinuesWhenTheStateIsFull() {
        int number = 1;
        while (run(other.commands(number, number - 1, "put")).equals("done")) {
            number++;
        }
        served();
        for (int last = number; last < number + 200; last++) {
            assertThat(run(other.commands(last + 1, last, "get"))).isEqualTo("big");
        }
    }
}
