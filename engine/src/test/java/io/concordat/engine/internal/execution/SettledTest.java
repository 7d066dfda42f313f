package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a machine hands to readers in its process is never rolled back. */
class SettledTest {
    private final List<String> seen = new ArrayList<>();
    private final TestGroup log = new TestGroup();
    private final TestClient client = TestGroup.client("client");

    private final class Keys implements StateMachine {
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            state.put(command.bytes(), Bytes.EMPTY);
            if (command.bytes().toUtf8().equals("fails")) {
                throw new IllegalStateException("as asked");
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }

        @Override
        public void settled(long index, long clusterNanos) {
            List<String> keys = new ArrayList<>();
            state.freeze().scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> keys.add(key.toUtf8()));
            seen.add(index + " " + keys);
            throw new IllegalStateException("this does not stop the group");
        }
    }

    @Test
    void aMachineSettlesWhenItIsOpenedAndAfterEachBatch() {
        GroupMachine machine = GroupMachine.empty(
                OldEpochRules.terms(TestGroup.CONTEXT, Limits.DEFAULTS, EpochStart.PLAIN), Keys::new);
        machine.publishChangesTo(null, 0);
        machine.apply(LogChain.genesis(TestGroup.CONTEXT, TestGroup.GENESIS));
        machine.apply(log.entry(1, client.open(1_000_000), client.commands(1, "a", "fails", "b")));
        assertThat(seen).containsExactly("0 []", "1 []", "2 [a, b]");
    }
}
