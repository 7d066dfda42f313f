package io.concordat.storage;

import io.concordat.engine.conformance.DiskConformance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

class SegmentConformanceTest {
    /** With direct I/O, where the file system has it. */
    @TestFactory
    Stream<DynamicTest> synced(@TempDir Path temporary) {
        return onEachCase(temporary, true);
    }

    /** Through the page cache. */
    @TestFactory
    Stream<DynamicTest> unsynced(@TempDir Path temporary) {
        return onEachCase(temporary, false);
    }

    private static Stream<DynamicTest> onEachCase(Path temporary, boolean sync) {
        return DiskConformance.cases().stream()
                .map(c -> DynamicTest.dynamicTest(c.name(), () -> {
                    Path directory = Files.createTempDirectory(temporary, "case");
                    c.run(() -> RocksDisk.open(StoredNode.directoryWith(directory, LogStore.SEGMENTS), sync));
                }));
    }
}
