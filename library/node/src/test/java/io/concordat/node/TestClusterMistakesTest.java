package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** Stores a number that differs between members under each positive command, and replies with it. */
    private static final class Numbers extends TypedStateMachine<Long, Long> {
        static final Codec.Pair<Long, Long> BINARY = new Codec.Pair<>(KeyCodec.LONG, KeyCodec.LONG);

        private final long own;
        private SortedStateMap<Long, Long> numbers;

        Numbers(long own) {
            super(BINARY);
            this.own = own;
        }

        @Override
        public void open(KeyedState state) {
            numbers = StateMap.sorted(state, "numbers", KeyCodec.LONG, KeyCodec.LONG);
        }

        @Override
        protected Long execute(Long command, Command context) {
            if (command > 0) {
                numbers.put(command, own);
            }
            return own;
        }

        @Override
        protected Long answer(Long query, Query context) {
            return own;
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"7|, '7': key '7' of map 'numbers' is", "-7|, '-7', is"})
    void aDifferenceShowsDecodedValues(long command, String call) {
        try (TestCluster cluster = TestCluster.raft(2)
                .hostPerMember("g", member -> () -> new Numbers(200L + member))
                .start()) {
            cluster.group("g", Numbers.BINARY).submit(command).join();
            assertThatThrownBy(cluster::close).hasMessageContainingAll(call, "'201' on member 1", "'202' on member 2");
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
