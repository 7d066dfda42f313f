package io.concordat.storage.internal.segments;

import static io.concordat.storage.internal.segments.DrivenStore.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage is told from a torn end. Each frame has 1 KiB, so 40 of them end in the middle of the third segment. */
class SegmentDamageTest {
    private static final int FRAME = 1 << 10;
    private static final int PER_SEGMENT = DrivenStore.SEGMENT_BYTES / FRAME;

    @TempDir
    private Path temporary;

    private DrivenStore driven;
    private List<Segment> segments;

    @BeforeEach
    void fortyWrites() throws IOException {
        driven = new DrivenStore(temporary.resolve("segments"));
        driven.append(0, 1, 40);
        segments = driven.segments();
        assertThat(segments).hasSize(3);
    }

    @AfterEach
    void close() throws IOException {
        driven.close();
    }

    /** {@code offset} counts through all segments. */
    private void flip(int offset) throws IOException {
        Path path = segments.get(offset / DrivenStore.SEGMENT_BYTES).path;
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset % DrivenStore.SEGMENT_BYTES);
            int old = file.read();
            file.seek(offset % DrivenStore.SEGMENT_BYTES);
            file.write(old ^ (1 << (offset % 8)));
        }
    }

    private void overwrite(int segment, int offset, byte[] bytes) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(segments.get(segment).path.toFile(), "rw")) {
            file.seek(offset);
            file.write(bytes);
        }
    }

    private SegmentDamage refusal() {
        try (StoppedSegments opened = StoppedSegments.open(driven.folder)) {
            throw new AssertionError("not refused; the torn end is " + opened.torn());
        } catch (IOException e) {
            return (SegmentDamage) e.getCause();
        }
    }

    @Test
    void S31_aFlippedBitBeforeTheLastWriteIsRefusedAndLocated() throws IOException {
        for (int frame : List.of(0, 7, PER_SEGMENT - 1, PER_SEGMENT, 38)) {
            for (int at = 0; at < FRAME; at += at < 60 ? 1 : 321) {
                flip(frame * FRAME + at);
                SegmentDamage found = refusal();
                assertThat(found.file()).isEqualTo(segments.get(frame / PER_SEGMENT).path);
                int begin = frame % PER_SEGMENT * FRAME;
                assertThat(found.offset()).isEqualTo(at < Frame.HEADER_BYTES ? begin : begin + Frame.HEADER_BYTES);
                if (at >= Frame.HEADER_BYTES + Operation.HEADER_BYTES) {
                    assertThat(found.record()).isEqualTo("group 0 record BATCH " + (frame + 1));
                }
                flip(frame * FRAME + at);
            }
        }
    }

    @Test
    void S31_aLostBlockAndTheBytesOfAnotherPlaceAreRefused() throws IOException {
        overwrite(2, 0, new byte[4 * FRAME]);
        assertThat(refusal().record()).isEqualTo("the header of write 33");
        overwrite(0, 5 * FRAME, driven.store.get(key(0, 1)).toArray());
        assertThat(refusal().offset()).isEqualTo(5 * FRAME);
    }

    @Test
    void aDamagedLastWriteIsDroppedAndTheLogContinues() throws IOException {
        flip(39 * FRAME + 500);
        driven.restart();
        assertThat(driven.content()).hasSize(39);
        driven.append(0, 41, 42);
        driven.restart();
        assertThat(driven.content()).hasSize(41).doesNotContainKey(key(0, 40));
    }

    /** The snapshots that the log would need without these writes may be gone. */
    @Test
    void S33_aWriteThatWasReportedAsSettledIsNeverDropped() throws IOException {
        boolean[] settled = {false};
        driven.store.reclaim(() -> settled[0] = true);
        driven.runBackground();
        assertThat(settled[0]).isTrue();
        flip(39 * FRAME + 500);
        assertThat(refusal().record()).isEqualTo("group 0 record BATCH 40");
    }

    @Test
    void S40_aMissingSegmentIsRefused() throws IOException {
        driven.append(0, 41, 41);
        driven.runBackground();
        assertThat(driven.segments()).as("with a spare").hasSize(4);
        for (Segment segment : segments) {
            Path away = Files.move(segment.path, temporary.resolve("away"));
            assertThat(refusal()).hasMessage("segment " + segment.number + " is missing");
            Files.move(away, segment.path);
        }
    }

    @Test
    void S41_everyReadIsChecked() throws IOException {
        flip(3 * FRAME + 500);
        assertThatThrownBy(() -> driven.store.get(key(0, 4))).hasMessageContaining("BATCH 4: checksum mismatch");
        try (Segment first = segments.get(0)) {
            overwrite(0, 5 * FRAME, first.read(0, FRAME).toArray());
        }
        assertThatThrownBy(() -> driven.store.get(key(0, 6))).hasMessageContaining("BATCH 6: another record");
    }

    @Test
    void S32_aCommandCannotPassForALaterWrite() throws IOException {
        // The frame of the command is the ninth of the segment, and its value begins two bytes before a multiple of 8.
        int offset = 8 * FRAME + Frame.HEADER_BYTES + Operation.HEADER_BYTES + 2;
        Bytes forged = new Frame(99, offset, 0, 0).header(segments.get(1).mark);
        driven.write(new Change.Put(key(0, 41), Bytes.concat(Bytes.utf8("  "), forged)));
        flip(40 * FRAME);
        driven.restart();
        assertThat(driven.content()).hasSize(40);
    }

    @Test
    void aManifestOfALaterFormatIsNoDamage() throws IOException {
        DurableFiles.write(driven.folder.resolve(SegmentManifest.NAME), "concordat-segments 2\n");
        assertThatThrownBy(driven::restart).isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.code())
                .isEqualTo(ErrorCode.WRONG_VERSION));
    }
}
