package io.concordat.node;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Changes;
import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.SortedStateMap;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AdvancedTimeTest {
    private static final Codec.Pair<Long, String> CODEC = new Codec.Pair<>(KeyCodec.LONG, Codec.UTF8);

    /** A command sets an alarm in so many hours, and replies with its session. A query tells hour and alarms. */
    private static final class Alarms extends TypedStateMachine<Long, String> {
        private SortedStateMap<Long, String> alarms;

        Alarms() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState state) {
            alarms = StateMap.sorted(state, "alarms", KeyCodec.LONG, Codec.UTF8);
        }

        @Override
        protected String execute(Long hours, Command context) {
            alarms.put(context.clusterNanos() + Duration.ofHours(hours).toNanos(), hours + "h");
            return context.session().toHex() + " "
                    + (context.sessionDeadline(context.session()) > context.clusterNanos());
        }

        @Override
        protected String answer(Long unused, Query context) {
            return Duration.ofNanos(context.clusterNanos()).toHours() + " "
                    + alarms.entries(KeyRange.all()).stream()
                            .map(Map.Entry::getValue)
                            .toList();
        }

        @Override
        public long nextDeadline() {
            Map.Entry<Long, String> first = alarms.first(KeyRange.all());
            return first == null ? Long.MAX_VALUE : first.getKey();
        }

        @Override
        public void expire(Expiry due) {
            alarms.forEach(KeyRange.all().through(alarms.key(due.clusterNanos())), (at, name) -> alarms.remove(at));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void dueTimersRunAtOnceAndSessionsStay(String protocol) throws Exception {
        try (TestCluster cluster = (protocol.equals("raft") ? TestCluster.raft(3) : TestCluster.pbft(4))
                .host("alarms", Alarms::new)
                .start()) {
            TypedGroup<Long, String> alarms = cluster.group("alarms", CODEC);
            String session = alarms.submit(100L).get(20, SECONDS);
            alarms.submit(9L).get(20, SECONDS);
            alarms.submit(2L).get(20, SECONDS);
            int follower = cluster.leader("alarms") % 3 + 1;
            cluster.stop(follower);

            cluster.advanceTime(Duration.ofHours(3));
            assertThat(alarms.query(0L).get(20, SECONDS)).isEqualTo("3 [9h, 100h]");
            assertThat(alarms.submit(1L).get(20, SECONDS)).isEqualTo(session).endsWith("true");

            // It executes the old batches again at their old times, or close() would find different states.
            cluster.start(follower);
            BlockingQueue<Changes> changes = new LinkedBlockingQueue<>();
            cluster.node(follower).listen("alarms", 0, new Changes.Listener() {
                @Override
                public void applied(Changes batch) {
                    changes.add(batch);
                }

                @Override
                public void changedWithoutCommand(long index) {}
            });
            for (long hour : new long[] {0, 0, 0, 3, 3}) {
                assertThat(Duration.ofNanos(changes.poll(20, SECONDS).clusterNanos()))
                        .isBetween(Duration.ofHours(hour), Duration.ofHours(hour + 1));
            }

            // The last moment passes in real time, so the leader must wake for the timer by itself.
            cluster.advanceTime(Duration.ofHours(1).minusSeconds(1));
            assertThat(changes.poll(20, SECONDS).changes()).isEmpty();
            assertThat(alarms.query(0L).get(20, SECONDS)).isEqualTo("4 [9h, 100h]");

            assertThatThrownBy(() -> cluster.advanceTime(Duration.ofSeconds(-1)))
                    .hasMessageContaining("not by PT-1S");
            assertThatThrownBy(() -> cluster.advanceTime(Duration.ofDays(200_000)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
