package io.concordat.simulation.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerReceiver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerConnectionTest {
    private static final long SECOND = 1_000_000_000;

    private final VirtualTime time = new VirtualTime((owner, thrown) -> {
        throw new AssertionError(thrown);
    });
    private final SimulatedNetwork network = new SimulatedNetwork(time, new SeededRandom(1), 2, 0, 1 << 20);

    @Test
    void aNewConnectionDoesNotOvertakeTheReportThatTheOldOneIsLost() {
        List<List<String>> reports = List.of(start(1), start(2));
        time.runUntil(SECOND);

        network.distance(5 * SECOND, 0);
        network.reset(1, 2);
        network.distance(0, 0);
        time.runUntil(10 * SECOND);

        assertThat(reports).containsOnly(List.of("connected", "reset", "connected"));
    }

    private List<String> start(int node) {
        List<String> reports = new ArrayList<>();
        PeerReceiver receiver = new PeerReceiver() {
            @Override
            public PeerHello hello(int peer) {
                return null;
            }

            @Override
            public void connected(int peer, PeerHello theirs) {
                reports.add("connected");
            }

            @Override
            public void disconnected(int peer, boolean reset) {
                reports.add(reset ? "reset" : "timed out");
            }

            @Override
            public void received(int peer, Lane lane, Frame frame, Flow flow) {}
        };
        network.transport(node, new Incarnation(node, 1, "node")).start(receiver, null);
        return reports;
    }
}
