package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.config.Settings;
import io.concordat.protocol.Message;
import io.concordat.protocol.PromiseRules;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.SimulationResult.InjectedFault;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulator detects planted defects. */
@Tag("slow")
class DetectionTest {
    @Test
    void writesThatAreNotSyncedAreSeenByTheAuditor() {
        SimulationReport report = Simulation.of(new RaftFactory())
                .sync(false)
                .faults("none")
                .seeds(1, 3)
                .run();

        assertThat(report.failures()).hasSize(3);
        assertThat(report.failures().get(0).violations().get(0).invariant()).isEqualTo("promise-auditor");
    }

    @Test
    void writesThatAreNotSyncedAreCaughtAtTheirCommitWithoutAnAuditor() {
        SimulationResult result =
                Simulation.of(new Unaudited()).sync(false).faults("none").run(1);

        assertThat(result.violations().get(0).invariant()).isEqualTo("committed-by-majority");
    }

    @Test
    void aShrunkRunKeepsTheFaultThatItNeeds() {
        Simulation counting = Simulation.of(new RaftFactory())
                .machine(CountsInAField::new, random -> Bytes.utf8("x"), random -> Bytes.utf8("y"))
                .settings(Settings.of(Map.of("snapshot.every-commands", "20")))
                .time(Duration.ofSeconds(3))
                .faults("powercut,clock-jump,clock-drift");
        SimulationResult failed = counting.seeds(1, 4).run().failures().stream()
                .max(Comparator.comparingInt(run -> run.faultList().size()))
                .orElseThrow();

        SimulationResult smallest =
                counting.shrink(failed, Duration.ofSeconds(60)).result();

        assertThat(smallest.faultList())
                .hasSizeLessThan(failed.faultList().size())
                .anyMatch(fault -> fault.what().contains("powercut"));
        Set<Integer> needed =
                smallest.faultList().stream().map(InjectedFault::number).collect(Collectors.toSet());
        assertThat(counting.onlyFaults(needed).run(failed.seed()).violations()).isNotEmpty();
    }

    @Test
    void aMachineThatLooksAtSomethingElseThanItsInputIsCaught() {
        SimulationReport report = Simulation.of(new RaftFactory())
                .machine(RepliesWithItsIdentity::new, random -> Bytes.utf8("x"), random -> Bytes.utf8("y"))
                .faults("none")
                .seeds(1, 1)
                .run();

        assertThat(report.failures()).hasSize(1);
        assertThat(report.failures().get(0).violations().get(0).invariant()).isEqualTo("equal-execution");
    }

    /** Raft whose messages promise nothing, so that only consequences can be seen. */
    private static final class Unaudited implements ProtocolFactory {
        private final ProtocolFactory raft = new RaftFactory();

        @Override
        public String name() {
            return raft.name();
        }

        @Override
        public Protocol start(ProtocolStart start) {
            return raft.start(start);
        }

        @Override
        public Message.Codec codec() {
            return raft.codec();
        }

        @Override
        public PromiseRules promises() {
            return (sender, message, image) -> null;
        }
    }

    /** Replies with what differs between replicas. */
    private static final class RepliesWithItsIdentity implements StateMachine {
        private final Bytes identity = Bytes.utf8("" + System.identityHashCode(this));

        @Override
        public void open(KeyedState state) {}

        @Override
        public Bytes apply(Command command) {
            return identity;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Correct until a replica starts from a snapshot. */
    private static final class CountsInAField implements StateMachine {
        private long count;

        @Override
        public void open(KeyedState state) {}

        @Override
        public Bytes apply(Command command) {
            return Bytes.utf8("" + ++count);
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
