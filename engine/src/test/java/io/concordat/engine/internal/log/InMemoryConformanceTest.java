package io.concordat.engine.internal.log;

import io.concordat.engine.conformance.DiskConformance;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class InMemoryConformanceTest {
    @TestFactory
    Stream<DynamicTest> inMemoryDiskKeepsTheContract() {
        return DiskConformance.cases().stream()
                .map(c -> DynamicTest.dynamicTest(c.name(), () -> {
                    InMemoryDisk[] disk = {new InMemoryDisk()};
                    c.run(() -> disk[0] = disk[0].reopen());
                }));
    }
}
