package io.concordat.storage.internal.history;

import static io.concordat.engine.internal.handover.TestEpochs.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.handover.TestEpochs;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a history holds after restarts, damage and lack of space. The test takes the place of the writing thread. */
class HistoryAppenderTest {
    private static final long MIB = 1 << 20;
    private static final long HOUR = 3_600_000;
    private static final long RESERVE = 16 * MIB;
    private static final long CAPACITY = 128 * MIB;
    private static final EpochHistory ORIGIN = TestEpochs.origin(TestEpochs.first("raft", 3));

    @TempDir
    Path data;

    private final List<String> warnings = new ArrayList<>();
    private long now = 1_000 * HOUR;
    private final KeyValueStore log = new InMemoryDisk().store();

    /** What the cluster has agreed on, by group. */
    private final Map<Integer, TreeMap<Long, LogEntry>> agreed = new HashMap<>();

    private long usedByOthers;
    private HistoryAppender history;

    @BeforeEach
    void start() {
        start(8 * MIB, 0);
    }

    @Test
    void entriesThatARestartRepeatsAreStoredOnce() throws Exception {
        write(0, 1, 20);
        start();
        write(0, 11, 30);
        assertThat(indexes(read(0))).isEqualTo(range(1, 30));
        assertThat(EntryFile.read(files().get(1), CLUSTER).indexes()).isEqualTo(new HistorySpan(21, 30));
        assertThat(history.gaps(0)).isZero();
    }

    @Test
    void undoneEntriesAreSetAsideBeforeAnyNewOneArrives() throws Exception {
        write(0, 1, 120);
        for (long copied : List.of(70L, 60L, 7L)) {
            undoAfter(0, copied);
            start();
            history.writeQueued();
            assertHoldsTheAgreed(0, 1, copied);
            write(0, 3, 130);
            assertHoldsTheAgreed(0, 1, 130);
        }
        assertThat(warnings).isNotEmpty().allMatch(warning -> warning.contains("set aside"));
        assertThat(history.gaps(0)).isZero();
        now += 5 * HOUR;
        start(8 * MIB, 4 * HOUR);
        history.writeQueued();
        assertThat(aside()).isEmpty();
    }

    @Test
    void aSnapshotThatIsFetchedAtOnceDoesNotHideUndoneEntries() throws Exception {
        write(0, 1, 10);
        undoAfter(0, 4);
        start();
        commit(0, 20);
        deleteFromLog(0, 1, 20);
        history.writeQueued();
        assertHoldsTheAgreed(0, 1, 4);
    }

    @Test
    void entriesThatALeaderReplacesAfterTheStartAreSetAside() throws Exception {
        write(0, 1, 10);
        start();
        write(0, 1, 5);
        undoAfter(0, 7);
        write(0, 6, 9);
        assertHoldsTheAgreed(0, 1, 9);
    }

    @Test
    void aLogThatWentItsOwnWayWhileTheHistoryWasOffIsDetected() throws Exception {
        write(0, 1, 10);
        undoAfter(0, 4);
        commit(0, 20);
        start();
        history.writeQueued();
        assertHoldsTheAgreed(0, 1, 4);

        undoAfter(0, 1);
        commit(0, 20);
        start();
        deleteFromLog(0, 1, 4);
        history.writeQueued();
        assertThat(files()).as("the log no longer shows where the two parted").isEmpty();
    }

    @Test
    void aGroupWithoutALogKeepsItsHistoryUntilItsNumberIsUsedAgain() throws Exception {
        write(0, 1, 2);
        write(1, 1, 10);
        deleteFromLog(1, 1, Long.MAX_VALUE);
        start();
        history.writeQueued();
        assertHoldsTheAgreed(1, 1, 10);
        undoAfter(1, 1);
        write(1, 1, 1);
        assertHoldsTheAgreed(1, 1, 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 115, 121})
    void aMemberThatWentBackAloneGetsItsHistoryBack(long firstExecuted) throws Exception {
        write(0, 1, 120);
        for (long lost : List.of(20L, 8L)) {
            deleteFromLog(0, lost, Long.MAX_VALUE);
            start();
            history.writeQueued();
        }
        write(0, firstExecuted, 125);
        assertHoldsTheAgreed(0, 1, 125);
        assertThat(history.gaps(0)).isZero();
        assertThat(aside()).isEmpty();
    }

    @Test
    void aReaderDoubtsEverythingBeforeABreakInTheChain() throws Exception {
        write(0, 1, 10);
        Path undone = Files.move(files().get(0), data.resolve("undone"));
        undoAfter(0, 4);
        start();
        write(0, 11, 15);
        Files.move(undone, files().get(0).resolveSibling(EntryFile.name(0, 0)));
        assertThat(read(0).lastDoubted(15, null)).isEqualTo(10);
        assertThat(List.of(4L, 7L, 12L))
                .map(start ->
                        read(0).lastDoubted(start, agreed.get(0).get(start).hash()))
                .containsExactly(0L, 7L, 10L);
    }

    @Test
    void theFileOfAnotherMemberReplacesWhatIsDamaged() throws Exception {
        write(0, 1, 10);
        Path own = files().get(0);
        Files.copy(own, own.resolveSibling("0-900000000001"));
        byte[] bytes = Files.readAllBytes(own);
        bytes[25_000] ^= 1;
        Files.write(own, Arrays.copyOf(bytes, 70_000));
        assertHoldsTheAgreed(0, 1, 10);
    }

    @Test
    void expiredEntriesDoNotReturnAtARestart() throws Exception {
        write(0, 1, 5);
        now += 5 * HOUR;
        for (int restarts = 0; restarts < 3; restarts++) {
            start(8 * MIB, 4 * HOUR);
            write(0, 1, 5);
            assertThat(files()).isEmpty();
        }
        undoAfter(0, 3);
        start(8 * MIB, 4 * HOUR);
        write(0, 1, 6);
        assertHoldsTheAgreed(0, 4, 6);
    }

    @Test
    void anAgeThatIsSetLaterErasesOnlyTheOlderEntriesOfAFile() throws Exception {
        for (int index = 1; index <= 10; index++) {
            now += HOUR;
            write(0, index, index);
        }
        start(8 * MIB, 4 * HOUR);
        for (long first = 6; first <= 10; first++, now += HOUR) {
            write(0, 1, 10);
            assertHoldsTheAgreed(0, first, 10);
            assertThat(used()).isLessThan((12 - first) * 10_000);
        }
        history.writeQueued();
        assertThat(files()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileWhoseEndAPowerCutHasLostKeepsItsOtherEntriesWhenItIsShortened(boolean byAge) throws Exception {
        for (int index = 1; index <= 10; index++) {
            now += HOUR;
            write(0, index, index);
        }
        Files.write(files().get(0), Arrays.copyOf(Files.readAllBytes(files().get(0)), 75_000));
        if (byAge) {
            start(8 * MIB, 7 * HOUR);
        } else {
            deleteFromLog(0, 10, Long.MAX_VALUE);
            start();
        }
        write(0, 10, 11);
        GroupHistory kept = read(0);
        assertThat(indexes(kept)).containsAll(range(3, 7)).startsWith(byAge ? 3L : 1L);
        assertThat(kept.gaps(9)).containsExactly(new HistorySpan(8, 9));
    }

    @Test
    void aSizeWithoutAUnitDeletesNothing() throws Exception {
        write(0, 1, 5);
        assertThat(HistoryAppender.start(data, CLUSTER, new HistoryLimits(65_535, 1, RESERVE), log))
                .isNull();
        assertHoldsTheAgreed(0, 1, 5);
    }

    @Test
    void skippedEntriesAreAGapEvenInFilesThatAreNotRead() throws Exception {
        write(0, 1, 5);
        write(0, 9, 12);
        assertThat(read(0).gaps(15)).containsExactly(new HistorySpan(6, 8), new HistorySpan(13, 15));
        start();
        history.writeQueued();
        assertThat(history.gaps(0)).isEqualTo(1);
    }

    @Test
    void anAppendThatAKillHasInterruptedLeavesNoGap() throws Exception {
        write(0, 1, 5);
        Files.write(files().get(0), new byte[37], StandardOpenOption.APPEND);
        Files.createFile(files().get(0).resolveSibling(EntryFile.name(0, 2)));
        start();
        write(0, 3, 8);
        assertThat(indexes(read(0))).isEqualTo(range(1, 8));
        assertThat(warnings).isEmpty();
    }

    @Test
    void everyChangedOrMissingByteIsANamedGap() throws Exception {
        for (long first : List.of(1L, 3L, 5L)) {
            start();
            LongStream.of(first, first + 1).forEach(index -> history.keep(ORIGIN, null, entry(index, 1)));
            history.writeQueued();
        }
        Path middle = files().get(1);
        byte[] whole = Files.readAllBytes(middle);
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 0x40;
            for (byte[] content : List.of(changed, Arrays.copyOf(whole, at))) {
                Files.write(middle, content);
                GroupHistory kept = read(0);
                List<Long> all = indexes(kept);
                assertThat(all).as("byte %d", at).contains(1L, 2L, 5L, 6L).hasSizeLessThan(6);
                kept.gaps(6).forEach(gap -> all.addAll(range(gap.first(), gap.last())));
                assertThat(all).as("byte %d", at).containsExactlyInAnyOrderElementsOf(range(1, 6));
            }
        }
        assertThat(warnings).anyMatch(warning -> warning.contains("newer release"));
    }

    @Test
    void filesMayBeDeletedUnderTheReaderAndTheWriter() throws Exception {
        write(0, 1, 5);
        GroupHistory opened = read(0);
        DurableFiles.deleteTree(data.resolve(EntryFile.FOLDER));
        write(0, 6, 9);
        assertThat(indexes(opened)).isEmpty();
        assertThat(opened.gaps(5)).containsExactly(new HistorySpan(1, 5));
        assertThat(indexes(read(0))).isEqualTo(range(6, 9));
    }

    @Test
    void theFilesOfAnotherClusterAreNotRead() throws Exception {
        write(0, 1, 5);
        assertThat(GroupHistory.open(data, Bytes.utf8("another cluster!"), warnings::add))
                .isEmpty();
        assertThat(warnings).singleElement().asString().contains("another cluster");
    }

    @Test
    void aQuietGroupOutlastsTheFilesOfABusyOneButNotForEver() throws Exception {
        start(MIB, 0);
        write(1, 1, 2);
        for (int hour = 0; hour < 8; hour++) {
            now += HOUR;
            write(0, hour * 50 + 1, hour * 50 + 50);
            assertThat(used()).isLessThanOrEqualTo(MIB);
        }
        assertThat(history.reachSeconds(1)).isEqualTo(8 * 3_600);
        assertThat(history.reachSeconds(0)).isLessThan(3 * 3_600);
        assertThat(history.gaps(0)).isZero();
        now += 1_000 * HOUR;
        write(0, 401, 700);
        assertThat(history.bytes(1)).isZero();
    }

    @Test
    void oldEntriesExpireWhetherOrNotNewOnesArrive() throws Exception {
        start(8 * MIB, 4 * HOUR);
        for (int index = 1; index <= 10; index++) {
            now += HOUR;
            write(0, index, index);
        }
        assertThat(indexes(read(0))).isEqualTo(range(6, 10));
        now += 5 * HOUR;
        history.writeQueued();
        assertThat(files()).isEmpty();
    }

    @Test
    void entriesStillExpireAfterTheClockWasFarAhead() throws Exception {
        start(8 * MIB, 4 * HOUR);
        writeWithWrongClock(1, 900 * HOUR);
        for (int index = 2; index <= 10; index++) {
            now += HOUR;
            write(0, index, index);
        }
        assertThat(indexes(read(0))).isEqualTo(range(6, 10));
    }

    @Test
    void noEntryExpiresEarlyAfterTheClockWasFarBehind() throws Exception {
        start(8 * MIB, 4 * HOUR);
        write(0, 1, 1);
        writeWithWrongClock(2, -900 * HOUR);
        write(0, 3, 3);
        assertThat(indexes(read(0))).isEqualTo(range(1, 3));
    }

    @Test
    void aBusyGroupDoesNotDisplaceAQuietOneAfterTheClockWasFarAhead() throws Exception {
        start(MIB, 0);
        write(1, 1, 2);
        writeWithWrongClock(1, 900 * HOUR);
        for (int hour = 0; hour < 4; hour++) {
            now += HOUR;
            write(0, hour * 50 + 2, hour * 50 + 51);
        }
        assertThat(history.bytes(1)).isPositive();
    }

    @Test
    void theHistoryShrinksBeforeTheMemberLacksSpace() throws Exception {
        write(0, 1, 400);
        usedByOthers = CAPACITY - RESERVE * 5 / 4 - CAPACITY / 8 - 2 * MIB;
        history.writeQueued();
        assertThat(used()).isBetween(MIB, 2 * MIB);
        assertThat(indexes(read(0))).endsWith(400L);
    }

    @Test
    void aFullDiskLeavesAGapAndTheReserve() throws Exception {
        write(0, 1, 5);
        long before = used();
        usedByOthers = CAPACITY - RESERVE;
        write(0, 6, 9);
        assertThat(used()).isEqualTo(before);
        assertThat(history.gaps(0)).isEqualTo(1);
        usedByOthers = 0;
        write(0, 10, 12);
        assertThat(read(0).gaps(12)).containsExactly(new HistorySpan(6, 9));
        assertThat(history.gaps(0)).isEqualTo(1);
    }

    @Test
    void anUnusableFolderCostsOnlyTheEntriesOfThatTime() throws Exception {
        Path obstacle = Files.createFile(data.resolve(EntryFile.FOLDER));
        write(0, 1, 5);
        assertThat(history.gaps(0)).isEqualTo(1);
        Files.delete(obstacle);
        write(0, 6, 9);
        assertThat(indexes(read(0))).isEqualTo(range(6, 9));
    }

    @Test
    void entriesAreDroppedWhileTheDiskHangs() {
        LogEntry large = entry(1, 1 << 19);
        for (int i = 0; i < 100; i++) {
            history.keep(ORIGIN, null, large);
        }
        assertThat(history.gaps(0)).isEqualTo(1);
    }

    private void start(long bytes, long ageMillis) {
        HistorySite site = new HistorySite(data.resolve(EntryFile.FOLDER), CLUSTER) {
            @Override
            long nowMillis() {
                return now;
            }

            @Override
            long usable() throws IOException {
                return CAPACITY - usedByOthers - used();
            }

            @Override
            long capacity() {
                return CAPACITY;
            }
        };
        history = new HistoryAppender(site, new HistoryLimits(bytes, ageMillis, RESERVE), log);
    }

    private void write(int group, long first, long last) {
        commit(group, last);
        range(first, last)
                .forEach(index -> history.keep(
                        ORIGIN.forGroup(group, 0), null, agreed.get(group).get(index)));
        history.writeQueued();
    }

    /** Extends the member's log, but not its history. */
    private void commit(int group, long last) {
        TreeMap<Long, LogEntry> entries = agreed.computeIfAbsent(group, same -> new TreeMap<>());
        GroupContext context = new GroupContext(CLUSTER, group, 0);
        Hash hash = Hash.ZERO;
        for (long index = 1; index <= last; index++) {
            if (!entries.containsKey(index)) {
                entries.put(index, LogChain.append(hash, 1, entry(index, 10_000).batch(), context));
            }
            hash = entries.get(index).hash();
            Bytes record = RecordFormat.encode(new StoredRecord(group, RecordKind.BATCH, index, 1, hash, Bytes.EMPTY));
            log.write(List.of(new Change.Put(RecordFormat.key(group, RecordKind.BATCH, index), record)), new Awaited());
        }
    }

    private void deleteFromLog(int group, long from, long before) {
        Change deletion = new Change.DeleteRange(
                RecordFormat.key(group, RecordKind.BATCH, from), RecordFormat.key(group, RecordKind.BATCH, before));
        log.write(List.of(deletion), new Awaited());
    }

    /** The whole cluster goes back, so the later indexes get other entries. */
    private void undoAfter(int group, long index) {
        deleteFromLog(group, index + 1, Long.MAX_VALUE);
        agreed.get(group).tailMap(index, false).clear();
        now++;
    }

    private void assertHoldsTheAgreed(int group, long first, long last) throws IOException {
        List<Hash> hashes = new ArrayList<>();
        GroupHistory kept = read(group);
        kept.each(file -> true, Long.MAX_VALUE, entry -> hashes.add(entry.hash()));
        assertThat(hashes)
                .isEqualTo(range(first, last).stream()
                        .map(index -> agreed.get(group).get(index).hash())
                        .toList());
        assertThat(kept.gaps(last)).isEmpty();
        assertThat(kept.lastDoubted(last, null)).isZero();
    }

    private List<Path> aside() throws IOException {
        return EntryFile.listAside(data.resolve(EntryFile.FOLDER));
    }

    private void writeWithWrongClock(long index, long errorMillis) {
        now += errorMillis;
        write(0, index, index);
        now -= errorMillis;
    }

    private LogEntry entry(long index, int bytes) {
        Bundle.Identity from = new Bundle.Identity(CLUSTER, 0, CLUSTER, Hash.ZERO.bytes());
        Bundle bundle = Bundle.query(from, Bytes.wrap(new byte[bytes]), header -> Bytes.wrap(new byte[64]));
        return new LogEntry(1, Hash.ZERO, Batch.of(index, 0, now, List.of(bundle)));
    }

    private GroupHistory read(int group) throws IOException {
        return GroupHistory.open(data, CLUSTER, warnings::add).get(group);
    }

    private static List<Long> indexes(GroupHistory kept) throws IOException {
        List<Long> indexes = new ArrayList<>();
        kept.each(file -> true, Long.MAX_VALUE, entry -> indexes.add(entry.index()));
        return indexes;
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private List<Path> files() throws IOException {
        return EntryFile.list(data.resolve(EntryFile.FOLDER));
    }

    private long used() throws IOException {
        return files().stream().mapToLong(file -> file.toFile().length()).sum();
    }
}
