import static org.junit.jupiter.api.Assertions.assertEquals;

import io.concordat.Concordat;
import io.concordat.node.TestCluster;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Workload;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeatsTest {
    @Test
    void aSeatStaysReservedWhenTheLeaderStops() throws Exception {
        try (TestCluster cluster = TestCluster.raft(3).host("seats", Seats::new).start()) {
            var seats = cluster.group("seats", Seats.CODEC).within(Duration.ofMinutes(1));
            seats.call(new Seats.Reserve("A1", "ann")).get();
            cluster.stop(cluster.leader("seats"));
            assertEquals("ann", seats.call(new Seats.Reserve("A1", "ben")).get());
        }
    }

    /** Gets each command once, in the order of the log. */
    static final class Rules implements Workload.Check<Seats.Request, Object> {
        private final Map<String, String> guests = new HashMap<>();

        @Override
        public void reply(Seats.Request command, Object reply) {
            if (command instanceof Seats.Reserve reserve) {
                guests.putIfAbsent(reserve.seat(), reserve.guest());
                assertEquals(guests.get(reserve.seat()), reply);
            }
        }
    }

    @Test
    void repliesAreRightUnderFaults() {
        Workload workload = Workload.typed(
                Seats::new,
                Seats.CODEC,
                random -> new Seats.Reserve("A" + random.below(99), "guest" + random.below(9)),
                random -> new Seats.Guest("A" + random.below(99)),
                Rules::new);
        Duration time = Duration.ofSeconds(5);
        Simulation.of(new PbftFactory()).nodes(4).workload(workload).time(time).seeds(1, 1).run().orThrow();
        Simulation.of(new RaftFactory()).workload(workload)
                .upgradeTo(Concordat.onDisk(Seats::new))
                .time(time).seeds(1, 2).run().orThrow();
    }
}
