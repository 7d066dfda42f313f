package io.concordat.storage;

import static io.concordat.storage.LogStore.ROCKSDB;
import static io.concordat.storage.LogStore.SEGMENTS;
import static io.concordat.storage.StoredNode.CLUSTER;
import static io.concordat.storage.StoredNode.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node changes its {@code log.store}. */
@Tag("slow")
class StoreChangeTest {
    @TempDir
    private Path temporary;

    @Test
    void S39_aCrashAtAnyStepTowardsSegmentsLosesNothingAndOlderReleasesRefuseThem() throws IOException {
        crashAtEachStep(ROCKSDB, SEGMENTS);
    }

    @Test
    void aCrashAtAnyStepTowardsRocksDbLosesNothing() throws IOException {
        crashAtEachStep(SEGMENTS, ROCKSDB);
    }

    private void crashAtEachStep(LogStore from, LogStore to) throws IOException {
        Path data = temporary.resolve("data");
        LogTail tail = filled(data, from);
        List<Path> crashed = new ArrayList<>();
        try (DataDirectory directory = DataDirectory.open(data, CLUSTER, 1)) {
            StoreChange.Step crash = () -> crashed.add(copyOfOneMoment(data));
            new StoreChange(directory, StoredNode.SEGMENT_BYTES, crash).run(to);
        }
        assertThat(crashed).hasSizeGreaterThan(6);
        assertWhole(data, to, tail);
        for (int step = 0; step < crashed.size(); step++) {
            Path copy = crashed.get(step);
            if (LogStore.of(copy) == SEGMENTS) {
                assertThat(format(copy)).as("at step %d", step).isEqualTo(6);
            }
            assertThat(OfflineVerify.verify(copy, Limits.DEFAULTS).mismatches()).isEmpty();
            // The operator may insist, or take the setting back.
            assertWhole(copy, step % 2 == 0 ? to : from, tail);
        }
    }

    /** The segment log prepares its next file in the background, and may rename it during a copy. */
    private Path copyOfOneMoment(Path data) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return CrashTest.copy(data, Files.createTempDirectory(temporary, "crashed"));
            } catch (NoSuchFileException | UncheckedIOException renamed) {
                if (attempt == 5) {
                    throw renamed;
                }
            }
        }
    }

    private static LogTail filled(Path data, LogStore store) throws IOException {
        try (StoredNode node = StoredNode.first(data, store)) {
            return node.promise(3, 2).append(30).tail;
        }
    }

    private static void assertWhole(Path data, LogStore store, LogTail tail) throws IOException {
        try (StoredNode node = StoredNode.next(data, store)) {
            assertThat(node.opened.recovery()).isEqualTo(new Recovery.Intact());
            assertThat(node.opened.hardState()).isEqualTo(new HardState(3, 2));
            assertThat(node.tail).isEqualTo(tail);
        }
        assertThat(format(data)).isEqualTo(store == SEGMENTS ? 6 : 2);
        List<Path> left = Volume.list(data.resolve("log"));
        if (store == SEGMENTS) {
            assertThat(left).containsExactly(LogStore.segments(data));
        } else {
            assertThat(left).noneMatch(Files::isDirectory);
        }
    }

    private static int format(Path data) throws IOException {
        return Integer.parseInt(
                Files.readAllLines(data.resolve("IDENTITY")).get(0).replace("concordat-data ", ""));
    }

    @Test
    void aCopyThatFailsIsRemovedAndTheOldStoreStays() throws IOException {
        Path data = temporary.resolve("data");
        LogTail tail = filled(data, ROCKSDB);
        int[] steps = {0};
        try (DataDirectory directory = DataDirectory.open(data, CLUSTER, 1)) {
            StoreChange change = new StoreChange(directory, StoredNode.SEGMENT_BYTES, () -> {
                if (++steps[0] == 4) {
                    throw new IOException("No space left on device");
                }
            });
            refused(ErrorCode.STORAGE_FAILED, "log.store=rocksdb again", () -> {
                change.run(SEGMENTS);
                return change;
            });
        }
        assertThat(Volume.list(data.resolve("log"))).noneMatch(Files::isDirectory);
        assertWhole(data, ROCKSDB, tail);
    }

    @Test
    void theOtherMarksOfTheFormatSurviveBothChanges() throws IOException {
        Path data = temporary.resolve("data");
        try (DataDirectory directory = StoredNode.directoryWith(data, SEGMENTS)) {
            directory.markChanging();
            assertThat(format(data)).isEqualTo(8);
            directory.markMigrated();
            assertThat(format(data)).isEqualTo(9);
        }
        try (DataDirectory directory = StoredNode.directoryWith(data, ROCKSDB)) {
            assertThat(directory.changing() && directory.migrated()).isTrue();
            assertThat(format(data)).isEqualTo(5);
        }
    }

    /** A recovery moves the old files away, leaves their folders, and puts a new RocksDB there. */
    @Test
    void anEmptyFolderOfSegmentsDoesNotHideTheLog() throws IOException {
        Path data = temporary.resolve("data");
        LogTail tail = filled(data, ROCKSDB);
        Files.createDirectory(LogStore.segments(data));
        assertWhole(data, SEGMENTS, tail);
    }

    @Test
    void segmentsWithoutTheirManifestAreRefusedAndKept() throws IOException {
        Path data = temporary.resolve("data");
        filled(data, SEGMENTS);
        Files.delete(data.resolve("SEAL"));
        Files.delete(LogStore.segments(data).resolve("MANIFEST"));
        for (LogStore store : LogStore.values()) {
            refused(ErrorCode.STORAGE_FAILED, "the file is missing", () -> StoredNode.next(data, store));
        }
        assertThat(Volume.list(LogStore.segments(data))).isNotEmpty();
    }

    @Test
    void anUnfinishedCopyDoesNotReplaceSegmentsThatHaveLostTheirManifest() throws IOException {
        Path data = temporary.resolve("data");
        filled(data, SEGMENTS);
        Files.delete(data.resolve("SEAL"));
        RocksStore.open(data.resolve("log"), true).close();
        Files.delete(LogStore.segments(data).resolve("MANIFEST"));

        refused(ErrorCode.STORAGE_FAILED, "names the damaged part", () -> StoredNode.next(data, ROCKSDB));

        assertThat(Volume.list(LogStore.segments(data))).isNotEmpty();
    }

    @Test
    void aDeletedIdentityIsWrittenAgainWithTheFormatOfSegments() throws IOException {
        Path data = temporary.resolve("data");
        LogTail tail = filled(data, SEGMENTS);
        Files.delete(data.resolve("SEAL"));
        Files.delete(data.resolve("IDENTITY"));
        DataDirectory.open(data, CLUSTER, 1).close();
        assertThat(format(data)).isEqualTo(6);
        assertWhole(data, SEGMENTS, tail);
    }
}
