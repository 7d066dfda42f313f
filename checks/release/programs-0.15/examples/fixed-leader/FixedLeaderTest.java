package fixedleader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.concordat.api.Group;
import io.concordat.bytes.Bytes;
import io.concordat.node.TestCluster;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.simulation.Simulation;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FixedLeaderTest {
    private static final Bytes ADD = Bytes.utf8("add");

    /** Faults that lose synced data are left out, because the protocol has no recovery. */
    private static Simulation simulation(ProtocolFactory protocol) {
        return Simulation.of(protocol)
                .faults("crash,crash-mid-step,powercut,powercut-all,drop,duplicate,reorder,partition,slow-disk")
                .time(Duration.ofSeconds(5));
    }

    @Test
    void aCommandWaitsForAllMembers() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3)
                .set("protocol", "fixed-leader")
                .set("client.timeout", "60s")
                .host("count", Count::new)
                .start()) {
            Group count = cluster.group("count");
            assertEquals("1", count.submit(ADD).get().orThrow().toUtf8());

            cluster.stop(3);
            var waiting = count.submit(ADD);
            assertThrows(TimeoutException.class, () -> waiting.get(300, TimeUnit.MILLISECONDS));

            cluster.start(3);
            assertEquals("2", waiting.get().orThrow().toUtf8());
        }
    }

    @Test
    void crashesAndLostMessagesBreakNoInvariant() {
        simulation(new FixedLeaderFactory()).varied(true).seeds(1, 3).run().orThrow();
    }

    @Test
    void theSimulatorCatchesAnAcknowledgementBeforeTheSync() {
        ProtocolFactory hasty = new ProtocolFactory.Forwarding(new FixedLeaderFactory()) {
            @Override
            public Protocol start(ProtocolStart start) {
                return new Hasty(super.start(start));
            }
        };

        assertEquals("promise-auditor", simulation(hasty).run(1).violations().get(0).invariant());
    }

    /** The planted mistake: {@code send} in place of {@code sendAfterSync}. */
    private record Hasty(Protocol correct) implements Protocol {
        @Override
        public void step(long now, Event event, Effects out) {
            Effects effects = new Effects();
            correct.step(now, event, effects);
            for (Effect effect : effects.list()) {
                out.add(effect instanceof Effect.Send send ? new Effect.Send(send.to(), send.message(), 0) : effect);
            }
        }

        @Override
        public Status status() {
            return correct.status();
        }

        @Override
        public boolean proposable() {
            return correct.proposable();
        }

        @Override
        public long proposableTime(long now) {
            return correct.proposableTime(now);
        }
    }
}
