package io.concordat.simulation;

import io.concordat.config.Settings;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases depend on clocks: as long as the drift stays within the configured bound, reads are linearizable. */
@Tag("seeds")
class LeaseDriftTest {
    @Test
    void clocksWithinTheBoundNeverMakeAReadStale() {
        run(drifting(950, 1_050), 50_000, Seeds.last(1, 12)).orThrow();
    }

    @Test
    void withTheDefaultBoundNeitherSuspensionsNorSlewingMakeAReadStale() {
        Simulation.of(new RaftFactory())
                .settings(Settings.of(Map.of("raft.lease", "true")))
                .clients(6)
                .faults("suspend,clock-slew,partition")
                .time(Duration.ofSeconds(10))
                .seeds(1, Seeds.last(3, 30))
                .run()
                .orThrow();
    }

    private static SimulationReport run(ProtocolFactory protocol, long bound, long seeds) {
        Settings leases = Settings.of(Map.of("raft.lease", "true", "raft.max-clock-drift", Long.toString(bound)));
        return Simulation.of(protocol)
                .settings(leases)
                .clients(6)
                .faults("partition,one-way,bridge,handover")
                .seeds(1, seeds)
                .run();
    }

    /** Raft on clocks of which the first node's runs slow and all others' fast, in thousandths of the true rate. */
    private static ProtocolFactory drifting(long slow, long fast) {
        return new ProtocolFactory.Forwarding(new RaftFactory()) {
            @Override
            public Protocol start(ProtocolStart start) {
                return new OnItsClock(super.start(start), start.self() == 1 ? slow : fast);
            }
        };
    }

    private static final class OnItsClock extends ForwardingProtocol {
        private final Protocol inner;
        private final long rate;

        OnItsClock(Protocol inner, long rate) {
            this.inner = inner;
            this.rate = rate;
        }

        @Override
        protected Protocol delegate() {
            return inner;
        }

        private long shown(long nanos) {
            return nanos / 1_000 * rate;
        }

        private long real(long nanos) {
            return nanos / rate * 1_000;
        }

        @Override
        public void step(long now, Event event, Effects out) {
            inner.step(shown(now), event, out);
        }

        @Override
        public long proposableTime(long now) {
            return inner.proposableTime(shown(now));
        }

        @Override
        public void heardFrom(int node, long nanos) {
            inner.heardFrom(node, shown(nanos));
        }

        @Override
        public void sleptUntil(long nanos) {
            inner.sleptUntil(shown(nanos));
        }

        @Override
        public void readsLate(long nanos) {
            inner.readsLate(shown(nanos));
        }

        @Override
        public long idleNanos() {
            return real(inner.idleNanos());
        }

        @Override
        public long longestTickNanos() {
            return real(inner.longestTickNanos());
        }
    }
}
