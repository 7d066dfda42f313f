package io.concordat.storage.internal.segments;

import static io.concordat.storage.internal.segments.DrivenStore.key;
import static io.concordat.storage.internal.segments.DrivenStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.segments.SegmentLog.Copy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Space is given back, and nothing else. Sixteen entries fill a segment. */
class SegmentCleaningTest {
    @TempDir
    private Path temporary;

    private DrivenStore driven;

    @BeforeEach
    void open() throws IOException {
        driven = new DrivenStore(temporary.resolve("segments"));
    }

    @AfterEach
    void close() throws IOException {
        driven.close();
    }

    private int files() throws IOException {
        return Volume.list(driven.folder).size() - 1;
    }

    @Test
    void aBusyLogReusesItsFilesAndAQuietOneDeletesThem() throws IOException {
        driven.append(0, 1, 82);
        driven.drop(0, 82);
        driven.runBackground();
        assertThat(files()).isEqualTo(6);
        driven.append(0, 83, 146);
        driven.drop(0, 146);
        driven.passTime();
        assertThat(files()).isEqualTo(6);
        assertThat(driven.passTime()).isTrue();
        assertThat(files()).isEqualTo(1);
        assertThat(driven.passTime()).as("an idle store has no timer").isFalse();
        driven.restart();
        assertThat(driven.content()).containsOnlyKeys(key(0, 146));
    }

    @Test
    void S42_anIdleGroupDoesNotKeepTheGarbageOfABusyOne() throws IOException {
        driven.append(1, 1, 32);
        SortedMap<Bytes, Bytes> idle = driven.content();
        driven.append(0, 1, 17);
        driven.drop(0, 18);
        driven.runBackground();
        assertThat(SegmentManifest.read(driven.folder).firstSegment())
                .as("little garbage is not worth a copy")
                .isEqualTo(1);
        driven.append(0, 18, 100);
        driven.drop(0, 101);
        driven.runBackground();
        driven.passTime();
        assertThat(files()).isLessThanOrEqualTo(4);
        driven.restart();
        assertThat(driven.content()).isEqualTo(idle);
    }

    @Test
    void S34_noFileGoesBeforeTheManifestNamesTheNewBeginning() throws IOException {
        driven.append(0, 1, 40);
        driven.drop(0, 40);
        Path obstacle = Files.createDirectory(driven.folder.resolve(SegmentManifest.NAME + ".part"));
        driven.runBackground();
        Files.delete(obstacle);
        driven.restart();
        assertThat(driven.content()).containsOnlyKeys(key(0, 40));
    }

    @Test
    void aStartDeletesWhatTheManifestHasGivenUp() throws IOException {
        driven.append(0, 1, 36);
        driven.drop(0, 36);
        new SegmentManifest(DrivenStore.SEGMENT_BYTES, 3, 33, 37).write(driven.folder);
        driven.restart();
        assertThat(files()).isEqualTo(1);
        assertThat(driven.content()).containsOnlyKeys(key(0, 36));
    }

    @Test
    void aPurgeErasesDroppedRecordsFromTheCurrentSegmentAndFromReusedFiles() throws IOException {
        driven.append(1, 1, 3);
        SortedMap<Bytes, Bytes> idle = driven.content();
        driven.disk.freeBytes = 0;
        CompletableFuture<?> withoutRoom = driven.store.purge();
        driven.runBackground();
        assertThatThrownBy(withoutRoom::join).hasMessageContaining("no room");

        driven.disk.freeBytes = Long.MAX_VALUE / 2;
        for (int index = 1; index <= 70; index++) {
            driven.write(DrivenStore.put(0, index, 970, 'S'));
            driven.drop(0, index + 1);
            driven.runBackground();
        }
        assertThat(allFiles()).contains("SSSSSSSS");

        CompletableFuture<?> purged = driven.store.purge();
        driven.runBackground();
        assertThat(purged).isCompleted();
        assertThat(allFiles()).doesNotContain("SSSSSSSS");
        driven.restart();
        assertThat(driven.content()).isEqualTo(idle);
    }

    private String allFiles() throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path file : Volume.list(driven.folder)) {
            all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return all.toString();
    }

    @Test
    void sparesNeverTakeTheReserve() throws IOException {
        driven.reserve = Long.MAX_VALUE / 2;
        driven.restart();
        driven.append(0, 1, 45);
        driven.drop(0, 45);
        driven.runBackground();
        assertThat(files()).isEqualTo(1);
        driven.append(0, 46, 50);
        assertThat(driven.content()).hasSize(6);
    }

    /** A node that is short of space takes no writes and no snapshots, so nothing else would ask again. */
    @Test
    void cleaningThatFoundNoRoomContinuesWhenThereIsSome() throws IOException {
        driven.append(1, 1, 1);
        driven.append(0, 1, 80);
        driven.disk.freeBytes = 0;
        driven.drop(0, 81);
        CountDownLatch settled = new CountDownLatch(1);
        driven.store.reclaim(settled::countDown);
        driven.runBackground();
        assertThat(SegmentManifest.read(driven.folder).firstSegment()).isOne();
        assertThat(settled.getCount()).as("old snapshots may go meanwhile").isZero();

        driven.disk.freeBytes = DrivenStore.SEGMENT_BYTES * 3 / 4;
        driven.passTime();
        assertThat(files()).isOne();
        assertThat(driven.passTime()).as("an idle store has no timer").isFalse();
    }

    @Test
    void aManifestThatCouldNotBeWrittenIsWrittenLater() throws IOException {
        driven.append(0, 1, 40);
        driven.drop(0, 40);
        CountDownLatch settled = new CountDownLatch(2);
        driven.store.reclaim(settled::countDown);
        Path obstacle = Files.createDirectory(driven.folder.resolve(SegmentManifest.NAME + ".part"));
        driven.runBackground();
        assertThat(settled.getCount()).isEqualTo(2);

        Files.delete(obstacle);
        driven.passTime();
        driven.drop(0, 40);
        driven.runBackground();
        assertThat(settled.getCount()).as("it is reported once").isOne();
        assertThat(SegmentManifest.read(driven.folder).firstSegment()).isEqualTo(3);
    }

    @Test
    void aSpareThatCannotBeWrittenPreventsNeitherAStartNorARemovalOfSnapshots() throws IOException {
        driven.disk.quotaExceeded = true;
        Files.delete(driven.segments().get(0).path);
        driven.restart();
        driven.append(0, 1, 12);
        CountDownLatch settled = new CountDownLatch(1);
        driven.store.reclaim(settled::countDown);
        driven.runBackground();
        assertThat(settled.getCount()).isZero();
        assertThat(files()).isOne();
    }

    @Test
    void aFailedChangeOfTheFilesEndsTheWritingAndNamesItsCause() throws IOException {
        driven.append(0, 1, 36);
        driven.drop(0, 36);
        driven.runBackground();
        Path spare = driven.segments().get(2).path;
        Files.delete(spare);
        driven.passTime();
        assertThatThrownBy(() -> driven.append(0, 37, 99)).hasMessageContaining(spare.toString());
    }

    @Test
    void S35_aCopyDoesNotBringBackWhatWasChangedMeanwhile() throws IOException {
        Path folder = Files.createDirectory(temporary.resolve("parts"));
        try (SegmentRecords records = new SegmentRecords(new RecordIndex(), List.of());
                SegmentLog log = new SegmentLog(
                        records, new SegmentFolder(folder, List.of(), 1), WriteMode.cached(false), 1 << 20)) {
            List<Operation> old = List.of(Operation.of(put(0, 1, 1, 'a')), Operation.of(put(0, 2, 1, 'a')));
            log.append(old);
            List<Copy> copies = old.stream()
                    .map(put -> new Copy(put, Objects.requireNonNull(records.index.get(put.key()))))
                    .toList();
            log.append(List.of(Operation.of(put(0, 1, 1, 'b')), Operation.of(new Change.Delete(key(0, 2)))));
            log.appendCopies(copies);
            assertThat(records.get(Key.of(key(0, 1)))).isEqualTo(Bytes.utf8("b"));
            assertThat(records.get(Key.of(key(0, 2)))).isNull();
        }
    }

    /** A reader of old entries would otherwise take a compaction or a new leader's entries for a broken chain. */
    @Test
    void S43_aScanSeesTheLogAsItWasEvenIfItsSegmentsAreFreedMeanwhile() throws Exception {
        driven.append(0, 1, 40);
        SortedMap<Bytes, Bytes> before = driven.content();
        SortedMap<Bytes, Bytes> seen = new TreeMap<>();
        Thread cleaner = new Thread(driven::runBackground);
        driven.store.scan(key(0, 0), key(0, 99), (key, value) -> {
            if (seen.isEmpty()) {
                driven.drop(0, 41);
                driven.write(put(0, 30, 5, 0));
                cleaner.start();
                while (cleaner.isAlive() && cleaner.getState() != Thread.State.WAITING) {
                    Thread.onSpinWait();
                }
            }
            return seen.put(key, value) == null;
        });
        cleaner.join();
        assertThat(seen).isEqualTo(before);
        assertThat(SegmentManifest.read(driven.folder).firstSegment()).isEqualTo(3);
    }

    @Test
    void aDamagedRecordThatCannotBeCopiedEndsTheWriting() throws IOException {
        driven.append(0, 1, 40);
        driven.write(new Change.DeleteRange(key(0, 2), key(0, 40)));
        Files.write(driven.segments().get(0).path, new byte[DrivenStore.SEGMENT_BYTES]);
        driven.runBackground();
        assertThatThrownBy(() -> driven.append(0, 41, 41)).hasMessageContaining("BATCH 1: checksum mismatch");
    }

    /** With the real thread and the real mode of this file system, and a value larger than the write buffer. */
    @Test
    void anInterruptedThreadCanWriteAndRead() throws Exception {
        driven.store.close();
        driven.store = SegmentStore.open(driven.folder, true, 0);
        Change.Put large = (Change.Put) put(0, 1, 2_500_001, 9);
        Thread.currentThread().interrupt();
        driven.store.write(List.of(large), Completion.of(reason -> {}));
        Bytes read = driven.store.get(large.key());
        assertThat(Thread.interrupted()).isTrue();
        assertThat(large.value().equals(read)).isTrue();
        driven.append(0, 2, 2);
        driven.drop(0, 2);
        CountDownLatch settled = new CountDownLatch(1);
        driven.store.reclaim(settled::countDown);
        assertThat(settled.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(SegmentManifest.read(driven.folder).firstSegment()).isEqualTo(2);
    }

    @Test
    void aSegmentStaysIfOneOfItsRecordsWasNotCopied() throws IOException {
        driven.append(1, 1, 1);
        driven.append(0, 1, 40);
        driven.drop(0, 40);
        SegmentManifest manifest = SegmentManifest.read(driven.folder);
        SegmentReplay found = SegmentReplay.of(driven.folder, manifest);
        SegmentFolder folder = new SegmentFolder(driven.folder, List.of(), 100);
        WriteMode mode = WriteMode.cached(false);
        // A log with an empty index takes every copy for outdated, and drops it.
        try (SegmentRecords records = new SegmentRecords(found.index, found.used());
                SegmentRecords none = new SegmentRecords(new RecordIndex(), List.of());
                SegmentLog dropping = new SegmentLog(none, folder, mode, DrivenStore.SEGMENT_BYTES)) {
            Spares spares = new Spares(folder, mode, DrivenStore.SEGMENT_BYTES, 0, () -> 1L << 40);
            SegmentCleaner cleaner = new SegmentCleaner(records, dropping, spares, driven.folder, manifest);
            assertThatThrownBy(() -> cleaner.freeSome(2)).hasMessageContaining("segment 1 is kept");
        }
        driven.restart();
        assertThat(driven.content()).containsOnlyKeys(key(1, 1), key(0, 40));
    }
}
