package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.batch.Batch;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A text as the bound of a range over encoded keys. */
class TextBoundsTest {
    private static final GroupContext CONTEXT = new GroupContext(Bytes.wrap(new byte[16]), 0, 0);
    private static final KeyRange AFTER_TEXT = KeyRange.all().after("1").limit(10);

    @Test
    void inRevisionEightACommandFailsButTheMachineOpens() {
        assertThat(List.of(
                        AFTER_TEXT,
                        KeyRange.prefix("1").reversed(),
                        KeyRange.all().from("1"),
                        KeyRange.all().before("1"),
                        KeyRange.all().through("1")))
                .allSatisfy(range -> assertThat(count(range, 8)).isEqualTo("FAILED"));
    }

    @Test
    void fromRevisionTenOnACommandFailsAgain() {
        assertThat(count(AFTER_TEXT, 9)).isEqualTo("2");
        assertThat(count(AFTER_TEXT, 10)).isEqualTo("FAILED");
    }

    @Test
    void theHighestCharacterServesAsAnOpenEnd() {
        assertThat(count(KeyRange.all().before("\uffff"), 9)).isEqualTo("2");
    }

    @Test
    void anOldLogKeepsItsResult() {
        assertThat(count(AFTER_TEXT, 7)).isEqualTo("2");
    }

    @Test
    void anEncodedKeyAndTheEmptyTextAreBounds() {
        assertThat(count(KeyRange.prefix("").after(KeyCodec.LONG.encode(1L)), 8))
                .isEqualTo("1");
    }

    private static String count(KeyRange range, int revision) {
        TestClient client = new TestClient(CONTEXT, "caller");
        Configuration configuration = Configuration.first(
                new Roster("raft", List.of(new ClusterMember(1, Hash.ZERO.bytes(), true, "", 0, 0, ""))),
                List.of(new EnrolledClient("", client.key(), false)),
                List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)),
                Settings.NONE,
                revision);
        GroupMachine group = GroupMachine.empty(
                OldEpochRules.terms(CONTEXT, Limits.DEFAULTS, EpochStart.of(configuration)), () -> new Counting(range));
        group.apply(LogChain.append(Hash.ZERO, 0, Batch.configuration(1, 0, 0, configuration.membership()), CONTEXT));
        Batch batch = Batch.of(2, 0, 0, List.of(client.open(1_000), client.commands(1, "x")));
        return TestGroup.describe(group.apply(LogChain.append(Hash.ZERO, 0, batch, CONTEXT))
                .results()
                .get(1));
    }

    private static final class Counting implements StateMachine {
        private final KeyRange range;
        private SortedStateMap<Long, String> map;

        Counting(KeyRange range) {
            this.range = range;
        }

        @Override
        public void open(KeyedState state) {
            map = StateMap.sorted(state, "m", KeyCodec.LONG, Codec.UTF8);
            assertThat(map.count(range)).isZero();
        }

        @Override
        public Bytes apply(Command command) {
            map.put(1L, "a");
            map.put(2L, "b");
            return Bytes.utf8(Integer.toString(map.entries(range).size()));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
