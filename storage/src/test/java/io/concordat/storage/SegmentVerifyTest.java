package io.concordat.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.storage.OfflineVerify.Mismatch;
import io.concordat.storage.OfflineVerify.Verification;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code verify} and a start report about a directory with segments. */
class SegmentVerifyTest {
    private Path data;

    private record Position(Path file, int offset) {}

    @BeforeEach
    void fortyWrites(@TempDir Path temporary) throws IOException {
        data = temporary.resolve("data");
        try (StoredNode node = StoredNode.first(data, LogStore.SEGMENTS)) {
            for (int i = 0; i < 40; i++) {
                node.append(1).written();
            }
        }
    }

    private Verification verify() throws IOException {
        return OfflineVerify.verify(data, Limits.DEFAULTS);
    }

    private Position flipInEntry(int index) throws IOException {
        for (Path file : Volume.list(LogStore.segments(data))) {
            int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("command " + (index - 1) + " ");
            if (at >= 0) {
                SealTest.flip(file, at, 2);
                return new Position(file, at);
            }
        }
        throw new AssertionError("no segment holds entry " + index);
    }

    @Test
    void aStoppedDirectoryIsReadAndStillMatchesItsSeal() throws IOException {
        try (StoppedDirectory stopped = new StoppedDirectory(data);
                Disk disk = stopped.read(StoredNode.CLUSTER, 1)) {
            assertThat(disk.store().get(RecordFormat.key(0, RecordKind.BATCH, 41)))
                    .isNotNull();
        }
        Verification found = verify();
        assertThat(found.mismatches()).isEmpty();
        assertThat(found.sealed()).isTrue();
        assertThat(found.groups().get(0).tail().index()).isEqualTo(41);
    }

    @Test
    void aChangedByteIsNamedWithFileOffsetAndRecordWithAndWithoutASeal() throws IOException {
        Position flipped = flipInEntry(20);
        Mismatch sealed = verify().mismatches().get(0);
        assertThat(data.resolve(sealed.file())).isEqualTo(flipped.file());
        assertThat(sealed.offset()).isBetween(flipped.offset() - 500L, (long) flipped.offset());
        assertThat(sealed.record()).isEqualTo("group 0 record BATCH 20");
        Files.delete(data.resolve("SEAL"));
        assertThat(verify().mismatches()).containsExactly(sealed);
        StoredNode.refused(ErrorCode.STORAGE_FAILED, "group 0 record BATCH 20", () -> StoredNode.next(data));
    }

    @Test
    void aDamagedLastWriteIsAShortLog() throws IOException {
        Files.delete(data.resolve("SEAL"));
        Position flipped = flipInEntry(41);
        Verification found = verify();
        assertThat(found.note()).contains(flipped.file().getFileName() + " from offset ");
        assertThat(found.mismatches().get(0).message()).contains("index 41");
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.opened.recovery()).isEqualTo(new Recovery.ShortLog(1, 41));
            next.append(1);
        }
        try (StoredNode refilled = StoredNode.next(data)) {
            assertThat(refilled.opened.recovery()).isEqualTo(new Recovery.Intact());
        }
    }
}
