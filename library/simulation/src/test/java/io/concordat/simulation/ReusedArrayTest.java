package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Changes;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A command that is encoded again for listeners does not lie in its batch. */
class ReusedArrayTest {
    /** Skips what follows a '+', and encodes into one array. */
    private static final class Reusing implements Codec<String> {
        private final byte[] scratch = new byte[64];

        @Override
        public Bytes encode(String value) {
            Bytes.utf8(value).copyTo(scratch, 0);
            return Bytes.wrap(scratch, 0, value.length());
        }

        @Override
        public String decode(Bytes bytes) {
            return bytes.toUtf8().split("\\+", -1)[0];
        }

        @Override
        public String decodeReportingSkips(Bytes bytes, Skips skips) {
            skips.skipped(String.class, "newer", true);
            return decode(bytes);
        }
    }

    private static final class Notes extends TypedStateMachine<String, String> {
        private KeyedState state;

        Notes() {
            super(new Codec.Pair<>(new Reusing(), Codec.UTF8));
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        protected String execute(String command, Command context) {
            state.put(Bytes.utf8(command), Bytes.EMPTY);
            return command;
        }

        @Override
        protected String answer(String query, Query context) {
            return "";
        }
    }

    @Test
    void listenersGetEachCommandOfABatchFromACodecThatReusesItsArray() {
        Map<Integer, ChangeFeed> feeds = new HashMap<>();
        CrowdedCluster cluster = new CrowdedCluster("raft", 1, Map.of(), new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Notes();
            }

            @Override
            public ChangeFeed changes(int node) {
                return feeds.computeIfAbsent(node, any -> new ChangeFeed(1 << 20, Runnable::run));
            }
        });
        cluster.millisUntilReady();
        ClientSession session =
                cluster.await(cluster.client(0).openSession(Duration.ofMinutes(1), CrowdedCluster.LONG));
        Stream.of("a+x", "b+x", "c+x")
                .map(command -> session.submit(Bytes.utf8(command), CrowdedCluster.LONG))
                .toList()
                .forEach(outcome -> cluster.await(outcome).orThrow());
        cluster.pass(1_000);

        List<String> heard = new ArrayList<>();
        feeds.get(1).copyTo(new Changes.Listener() {
            @Override
            public void applied(Changes batch) {
                batch.changes().forEach(change -> heard.add(change.command().toUtf8()));
            }

            @Override
            public void gap(long through) {}
        });
        assertThat(heard).containsExactly("a", "b", "c");
    }
}
