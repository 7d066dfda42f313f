package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Machines with a round trip of 300 ms and 2 MiB/s between any two of them. */
@Tag("seeds")
class WideAreaSeedsTest {
    private static Simulation far(ProtocolFactory protocol, int nodes) {
        return Simulation.of(protocol).nodes(nodes).distance(Duration.ofMillis(150), 2 << 20);
    }

    @Test
    void threeSitesWithRaftAnswerEveryRequest() {
        answersEveryRequest(new RaftFactory(), 3);
    }

    @Test
    void fourSitesWithPbftAnswerEveryRequest() {
        answersEveryRequest(new PbftFactory(), 4);
    }

    @Test
    void threeSitesWithRaftKeepEveryPromiseUnderAllFaults() {
        underAllFaults(new RaftFactory(), 3);
    }

    @Test
    void fourSitesWithPbftKeepEveryPromiseUnderAllFaults() {
        underAllFaults(new PbftFactory(), 4);
    }

    private static void answersEveryRequest(ProtocolFactory protocol, int nodes) {
        Simulation simulation = far(protocol, nodes).faults("none");
        SimulationResult start = simulation.time(Duration.ofSeconds(5)).run(1);
        SimulationResult whole = simulation.run(1);

        assertThat(whole.violations()).isEmpty();
        assertThat(whole.replied()).isGreaterThan(100);
        // Requests may end without a reply while the first leader is elected, and none after that.
        assertThat(whole.asked() - whole.replied()).isEqualTo(start.asked() - start.replied());
    }

    private static void underAllFaults(ProtocolFactory protocol, int nodes) {
        far(protocol, nodes).seeds(1, Seeds.last(1, 10)).run().orThrow();
    }
}
