package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Limits;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Data beside what hosts put into directories, and under names that they choose. */
class VolumeTest {
    @TempDir
    private Path data;

    @Test
    void filesOfTheHostAreNoData() throws IOException {
        Files.createDirectories(data.resolve("log/lost+found"));
        Files.createDirectories(data.resolve(".snapshot"));
        StoredNode.first(data).append(3).written().close();
        for (String file : List.of("log/.DS_Store", "slots/.nfs01", "log/lost+found/#12")) {
            Files.writeString(data.resolve(file), "foreign");
        }
        assertWhole(data);
    }

    @Test
    void anEmptyVolumeForTheHistoryIsNoData() throws IOException {
        Files.createDirectories(data.resolve("history/lost+found"));
        StoredNode.first(data).append(3).written().close();
        assertWhole(data);
    }

    @Test
    void aReplacedDiskOpensOnceTheOldHistoryIsMovedAside(@TempDir Path aside) throws IOException {
        Path old = Files.createDirectories(data.resolve("history/0"));
        Files.writeString(old.resolve("entries"), "old");
        assertThatThrownBy(() -> StoredNode.next(data)).hasMessageContainingAll("aside", "data/history");

        Files.move(old, aside.resolve("0"));

        StoredNode.next(data).close();
        assertThat(data.resolve("IDENTITY")).exists();
    }

    @Test
    void aSealedNameMayHoldBlanks() throws IOException {
        try (StoredNode node = StoredNode.first(data)) {
            node.append(3).written();
            Files.writeString(data.resolve("log/CURRENT copy"), "x");
        }
        assertWhole(data);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPathMayHoldAnyCharacter() throws IOException {
        Path emoji = Path.of(URI.create(data.toUri() + "b%C3%BCro%20%F0%9F%98%80"));
        StoredNode.first(emoji).append(3).written().close();
        assertWhole(emoji);
    }

    @Test
    void askingForTheHolderDoesNotFreeTheDirectory() throws IOException {
        try (DataDirectory held = DataDirectory.open(data, StoredNode.CLUSTER, 1)) {
            assertThat(DataDirectory.holder(held.path()))
                    .hasValue(ProcessHandle.current().pid());
            assertThatThrownBy(() -> DataDirectory.open(data, StoredNode.CLUSTER, 1))
                    .hasMessageContaining("in use");
        }
        assertThat(DataDirectory.holder(data)).isEmpty();
    }

    private static void assertWhole(Path data) throws IOException {
        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches()).isEmpty();
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.tail.index()).as("the genesis and three batches").isEqualTo(4);
        }
    }
}
