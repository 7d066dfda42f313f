package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A session that comes back gets the events that it has missed, while new ones keep coming. */
class EventsAfterReconnectTest {
    private static final Duration LONG = CrowdedCluster.LONG;

    private final CrowdedCluster cluster = new CrowdedCluster("raft", 1, Map.of(), new CrowdedCluster.Hosting() {
        @Override
        public StateMachine machine(int node, int group, StateMachine usual) {
            return new Notifier();
        }
    });
    private final List<Long> received = new ArrayList<>();
    private long emitted;

    @Test
    void newEventsDoNotOvertakeTheMissedOnes() {
        cluster.millisUntilReady();
        int leader = cluster.member(1).host.metrics(0).getLeader();
        for (CrowdedCluster.Member member : cluster.members) {
            cluster.world.network.link(leader, member.number).distance(30_000_000, 0);
        }
        ClientSession listening = cluster.await(cluster.client(0).openSession(LONG, LONG, new SessionListener() {
            @Override
            public void event(long number, Bytes event) {
                received.add(number);
            }

            @Override
            public void lost(String code) {
                throw new AssertionError(code);
            }
        }));
        cluster.await(listening.submit(Bytes.EMPTY, LONG));

        for (int reset = 0; reset < 5; reset++) {
            cluster.pass(203);
            cluster.world.network.resetClients(leader);
            cluster.pass(500);

            assertThat((long) received.size()).isGreaterThanOrEqualTo(emitted - 1);
        }
    }

    /** After a command, it sends the session of that command one event after the other. It takes no snapshots. */
    private final class Notifier implements StateMachine {
        private Bytes receiver;
        private long due = Long.MAX_VALUE;
        private long count;

        @Override
        public void open(KeyedState state) {}

        @Override
        public Bytes apply(Command command) {
            receiver = command.session();
            due = command.clusterNanos() + 1;
            return Bytes.EMPTY;
        }

        @Override
        public long nextDeadline() {
            return due;
        }

        @Override
        public void expire(Expiry now) {
            now.emit(receiver, Bytes.EMPTY);
            emitted = Math.max(emitted, ++count);
            due = now.clusterNanos() + 20_000_000;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
