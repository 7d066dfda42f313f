package io.concordat.simulation.internal.time;

import io.concordat.engine.internal.replica.ContractNode;
import io.concordat.engine.internal.replica.ReplicaContract;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import org.jspecify.annotations.Nullable;

/** The contract of a replica in virtual time, the same as on threads. */
class SimulatedReplicaTest extends ReplicaContract {
    @Override
    protected ContractNode.Stage stage() {
        return new VirtualStage();
    }

    private static final class VirtualStage implements ContractNode.Stage, VirtualTime.Observer {
        private static final long A_WHILE = 200_000_000;

        private final VirtualTime time = new VirtualTime(this);
        private final Incarnation incarnation = new Incarnation(1, 1, "node");
        private final HostRuntime runtime =
                new SimulatedRuntime(time, incarnation, new NodeClock(time, 1), new SeededRandom(1));

        @Override
        public HostRuntime runtime() {
            return runtime;
        }

        @Override
        public void settle() {
            time.runUntil(time.now() + A_WHILE);
        }

        @Override
        public void close() {
            incarnation.end();
        }

        @Override
        public void threw(@Nullable Incarnation owner, Throwable thrown) {
            throw new AssertionError(thrown);
        }
    }
}
