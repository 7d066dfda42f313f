package io.concordat.simulation.internal.disk;

import io.concordat.bytes.Bytes;
import io.concordat.engine.conformance.DiskConformance;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.disk.SimulatedDisk.SyncObserver;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Without faults, the simulated disk behaves like every other disk. */
class SimulatedDiskConformanceTest {
    @TestFactory
    Stream<DynamicTest> theSimulatedDiskIsADisk() {
        return DiskConformance.cases().stream()
                .map(c -> DynamicTest.dynamicTest(c.name(), () -> {
                    SimulatedDisk disk = new SimulatedDisk(
                            new VirtualTime(new Silent()), new SeededRandom(1), true, new Unobserved());
                    int[] incarnations = {0};
                    c.run(() -> open(disk, ++incarnations[0]));
                }));
    }

    private static Disk open(SimulatedDisk disk, int incarnation) throws Exception {
        return disk.open(new Incarnation(1, incarnation, "node"));
    }

    private static final class Unobserved implements SyncObserver {
        @Override
        public void synced(List<Change> changes) {}

        @Override
        public void replaced(SortedMap<Bytes, Bytes> content) {}
    }

    private static final class Silent implements VirtualTime.Observer {
        @Override
        public void threw(@Nullable Incarnation owner, Throwable thrown) {
            throw new AssertionError(thrown);
        }
    }
}
