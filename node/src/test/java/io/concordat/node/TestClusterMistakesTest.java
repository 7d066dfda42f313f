package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a unit test learns about the mistakes of its state machine. */
@Tag("slow")
class TestClusterMistakesTest {
    private static final Codec.Pair<String, String> CODEC = new Codec.Pair<>(Codec.UTF8, Codec.UTF8);

    @SuppressWarnings("NullAway") // A null reply is one of the mistakes.
    private static final class Notes extends TypedStateMachine<String, String> {
        private StateMap<String> notes;

        Notes() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {
            notes = new StateMap<>(state, "notes", Codec.UTF8);
        }

        @Override
        protected String execute(String command, Command context) {
            notes.put("last", command);
            if (!command.equals("plain")) {
                notes.put("ticket", "id-" + UUID.randomUUID());
            }
            if (command.equals("throw")) {
                throw new IllegalArgumentException("seat Z9 does not exist");
            }
            return "ok";
        }

        @Override
        protected String answer(String key, Query context) {
            return notes.get(key);
        }
    }

    @Test
    void closeNamesTheFirstDifferingKey() {
        try (TestCluster cluster = TestCluster.raft(3).host("g", Notes::new).start()) {
            cluster.group("g", CODEC).submit("plain").join();
            cluster.assertEqualStates();
            cluster.group("g", CODEC).submit("draw").join();
            Node member = cluster.node(1);
            assertThatThrownBy(cluster::close)
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll("group g", "'draw'", "key 'ticket' of map 'notes' is 'id-", "but 'id-");
            assertThat(member.ready()).isFalse();
        }
    }

    @Test
    void aKeptGroupOutlivesTheFirstMemberAndNamesExceptions() {
        try (TestCluster cluster = TestCluster.raft(3).host("g", Notes::new).start()) {
            TypedGroup<String, String> group = cluster.group("g", CODEC).within(Duration.ofSeconds(30));
            assertThatThrownBy(group.submit("throw")::join)
                    .hasMessageContainingAll("FAILED", "seat Z9 does not exist", "TestClusterMistakesTest.java");
            assertThat(cluster.exceptions("g").get(0)).isInstanceOf(IllegalArgumentException.class);
            cluster.stop(1);
            assertThat(group.submit("plain").join()).isEqualTo("ok");
            assertThatThrownBy(group.query("absent")::join).hasMessageContaining("cannot encode null");
            cluster.start(1);
        }
    }
}
