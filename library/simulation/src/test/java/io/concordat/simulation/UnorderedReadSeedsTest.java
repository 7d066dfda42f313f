package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.ByteWriter;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftFactory;
import io.concordat.pbft.PbftMessage;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.simulation.internal.machines.RegisterMachine;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Nodes 3 and 4 are one slot behind, and a Byzantine node answers reads as they would. If that is node 1 or 2, its
 * reply completes commands that only one correct node has executed.
 */
@Tag("seeds")
class UnorderedReadSeedsTest {
    private static final long LAST_SEED = 20;

    @Test
    void readsAreStaleIfReplicasDoNotWaitForTheSlotsOfTheirCommits() {
        SimulationResult stale = LongStream.rangeClosed(1, LAST_SEED)
                .mapToObj(seed -> simulation(false).run(seed))
                .filter(result -> !result.passed())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no read is stale without the wait"));

        assertThat(stale.violations().get(0).invariant()).isEqualTo("real-time-order");
        assertThat(simulation(true).run(stale.seed()).violations()).isEmpty();
    }

    @Tag("nightly")
    @Test
    void readsAreLinearizableIfReplicasWait() {
        simulation(true).seeds(1, LAST_SEED).run().orThrow();
    }

    private static Simulation simulation(boolean waits) {
        Workload oneRegister = new Workload(
                RegisterMachine::new,
                RegisterMachine::randomCommand,
                random -> new ByteWriter(4).u32(0).toBytes(),
                RegisterMachine.RegisterModel::new);
        ProtocolFactory late = new ProtocolFactory.Forwarding(new PbftFactory()) {
            @Override
            public Protocol start(ProtocolStart start) {
                return new LateDecisions(super.start(start), start.self() >= 3, waits);
            }
        };
        return Simulation.of(late)
                .workload(oneRegister)
                .nodes(4)
                .byzantine(1, "stale-answers")
                .faults("none")
                .time(Duration.ofSeconds(1));
    }

    private static final class LateDecisions extends ForwardingProtocol {
        private static final int COMMITS_PER_SLOT = 3;

        private final Protocol correct;
        private final boolean late;
        private final boolean waits;
        private final Deque<Event> delayed = new ArrayDeque<>();

        LateDecisions(Protocol correct, boolean late, boolean waits) {
            this.correct = correct;
            this.late = late;
            this.waits = waits;
        }

        @Override
        public void step(long now, Event event, Effects out) {
            if (!waits && event instanceof Event.ReadRequested read) {
                out.add(new Effect.ServeRead(read.readId(), 0));
            } else if (late && isCommit(event)) {
                // The replica stays one slot behind. Beats bring the last decision.
                delayed.addLast(event);
                if (delayed.size() > COMMITS_PER_SLOT) {
                    correct.step(now, delayed.removeFirst(), out);
                }
            } else {
                correct.step(now, event, out);
            }
        }

        private static boolean isCommit(Event event) {
            return event instanceof Event.Received received
                    && received.message() instanceof PbftMessage.Vote vote
                    && vote.statement().phase() == Phase.COMMIT;
        }

        @Override
        protected Protocol delegate() {
            return correct;
        }
    }
}
