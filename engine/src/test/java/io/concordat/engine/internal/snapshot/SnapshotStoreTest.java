package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.StateMachine.Frozen;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Settings;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.Event;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot is either wholly there or not at all, whatever happens while it is written. */
@Tag("slow")
class SnapshotStoreTest {
    private static final long SECOND = 1_000_000_000L;

    private final InMemoryFolder folder = new InMemoryFolder();

    @Test
    void whatWasWrittenComesBackWithTheSameStateHash() throws Exception {
        MerkleState state = States.of(1, 20_000, 400);
        Manifest written = States.write(SnapshotStore.open(folder), 7, state);

        LoadedSnapshot loaded = Objects.requireNonNull(States.newest(folder));

        assertThat(loaded.state().root()).isEqualTo(state.root()).isEqualTo(written.root());
        assertThat(loaded.state().get(Bytes.utf8("key-4711"))).isEqualTo(state.get(Bytes.utf8("key-4711")));
        assertThat(written.chunks()).hasSizeGreaterThan(3).allMatch(c -> c.length() <= Chunk.MAX);
        assertThat(loaded.manifest().id()).isEqualTo(written.id());
    }

    @Test
    void entriesLargerThanAChunkAreCutAndJoined() throws Exception {
        MerkleState state = States.of(2, 5, 4 << 20);
        States.write(SnapshotStore.open(folder), 7, state);
        assertThat(Objects.requireNonNull(States.newest(folder)).state().root()).isEqualTo(state.root());
    }

    @Test
    void anEmptyStateHasASnapshotToo() throws Exception {
        long index = 0;
        for (MerkleState empty : List.of(States.inBuckets(0, 0, 0), States.of(0, 0, 0))) {
            States.write(SnapshotStore.open(folder), ++index, empty);
            assertThat(Objects.requireNonNull(States.newest(folder)).state().root())
                    .isEqualTo(empty.root());
        }
    }

    @Test
    void aStructureOfTheMachinesOwnComesAlong() throws Exception {
        Bytes content = Bytes.wrap(new byte[3 << 20]);
        Frozen own = out -> out.write(content.toArray());
        Manifest written = States.write(SnapshotStore.open(folder), 9, States.of(3, 10, 10), own);

        LoadedSnapshot loaded = Objects.requireNonNull(States.newest(folder));

        assertThat(Bytes.wrap(Objects.requireNonNull(loaded.own()).readAllBytes()))
                .isEqualTo(content);
        assertThat(written.root()).isNotEqualTo(loaded.state().root());
    }

    @Test
    void equalStatesInBucketsWithDifferentPastsHaveEqualManifests() throws Exception {
        MerkleState one = States.inBuckets(4, 3_000, 300);
        MerkleState other = new MerkleState();
        other.put(Bytes.utf8("gone"), Bytes.EMPTY);
        one.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            other.put(key, value);
            return true;
        });
        other.remove(Bytes.utf8("gone"));

        Manifest first = States.write(SnapshotStore.open(folder), 5, one);
        Manifest second = States.write(SnapshotStore.open(new InMemoryFolder()), 5, other);

        assertThat(second.id()).isEqualTo(first.id());
    }

    @Test
    void aSmallChangeWritesFewChunks() throws Exception {
        MerkleState state = States.of(5, 40_000, 400);
        States.write(SnapshotStore.open(folder), 10, state);
        state.put(Bytes.utf8("key-1"), Bytes.utf8("changed"));

        CutFolder counted = new CutFolder(folder, Long.MAX_VALUE);
        Manifest second = States.write(SnapshotStore.open(counted), 20, state);

        assertThat(second.bytes()).isGreaterThan(6 << 20);
        assertThat(counted.writtenBytes()).isLessThan(2 << 20);
    }

    @Test
    void aPowerCutAtAnyMomentLeavesTheOlderOrTheNewerOneWhole() throws Exception {
        MerkleState older = States.of(6, 3_000, 400);
        MerkleState newer = States.of(7, 3_000, 400);
        boolean sawOlder = false;
        boolean sawNewer = false;
        boolean finished = false;
        for (int cutAt = 0; !finished; cutAt++) {
            for (long seed = 0; seed < 4; seed++) {
                InMemoryFolder disk = new InMemoryFolder();
                States.write(SnapshotStore.open(disk), 10, older);
                finished = writeUntilCut(new CutFolder(disk, cutAt), newer);
                disk.cut(new SeededRandom(seed + 100L * cutAt));

                LoadedSnapshot left = Objects.requireNonNull(States.newest(disk), "cut at " + cutAt);

                assertThat(left.state().root()).isIn(older.root(), newer.root());
                assertThat(!finished || left.manifest().index() == 20).isTrue();
                sawOlder |= left.manifest().index() == 10;
                sawNewer |= left.manifest().index() == 20;
            }
        }
        assertThat(sawOlder && sawNewer).isTrue();
    }

    /** The log deletes what a published snapshot holds. */
    @Test
    void S06_whatIsPublishedOutlivesAPowerCut() throws Exception {
        MerkleState state = States.of(6, 3_000, 400);
        for (long seed = 0; seed < 20; seed++) {
            InMemoryFolder disk = new InMemoryFolder();
            States.write(SnapshotStore.open(disk), 10, state);
            disk.cut(new SeededRandom(seed));
            LoadedSnapshot left = Objects.requireNonNull(States.newest(disk), "cut " + seed);
            assertThat(left.state().root()).isEqualTo(state.root());
        }
    }

    /** Whether it came to its end, the old one removed and all. */
    private static boolean writeUntilCut(CutFolder disk, MerkleState state) {
        try {
            SnapshotStore store = SnapshotStore.open(disk);
            States.write(store, 20, state);
            store.prune(1, Set.of());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    @Test
    void R66_anyFlippedBitIsFoundAndTheOlderSnapshotServes() throws Exception {
        MerkleState older = States.of(8, 200, 50);
        MerkleState newer = States.of(9, 200, 50);
        SeededRandom random = new SeededRandom(1);
        for (int round = 0; round < 200; round++) {
            InMemoryFolder disk = new InMemoryFolder();
            SnapshotStore store = SnapshotStore.open(disk);
            States.write(store, 10, older);
            Manifest second = States.write(store, 20, newer);
            String file =
                    round % 2 == 0 ? second.file() : second.chunks().get(0).file();
            int bits = 8 * disk.read(file, Integer.MAX_VALUE).length();
            disk.flip(file, (int) random.nextLong(bits));

            assertThat(Objects.requireNonNull(States.newest(disk)).manifest().index())
                    .isEqualTo(10);
        }
    }

    @Test
    void aChunkThatRottedIsWrittenAgainNotReused() throws Exception {
        MerkleState state = States.of(10, 200, 50);
        SnapshotStore store = SnapshotStore.open(folder);
        Manifest first = States.write(store, 10, state);
        folder.flip(first.chunks().get(0).file(), 77);
        assertThatThrownBy(() -> LoadedSnapshot.load(store, first))
                .isInstanceOf(DamagedSnapshotException.class)
                .hasMessageContaining(first.chunks().get(0).file())
                .hasMessageContaining("snapshot 10 chunk 0");

        States.write(store, 20, state);

        assertThat(Objects.requireNonNull(States.newest(folder)).manifest().index())
                .isEqualTo(20);
    }

    @Test
    void D10_aDamagedManifestIsRemovedWithTheSnapshotsThatAreNotNeeded() throws Exception {
        Manifest first = States.write(SnapshotStore.open(folder), 10, States.of(16, 200, 50));
        folder.flip(first.file(), 77);
        SnapshotStore store = SnapshotStore.open(folder);
        assertThat(store.damaged()).hasSize(1);
        Manifest second = States.write(store, 20, States.of(17, 200, 50));
        store.condemn(second);
        Manifest third = States.write(store, 30, States.of(18, 200, 50));

        store.prune(2, Set.of());

        assertThat(store.damaged()).isEmpty();
        assertThat(folder.list()).containsExactly(third.chunks().get(0).file(), third.file());
    }

    @Test
    void D5_twoWritersOfTheSameChunksBothSucceed() throws Exception {
        CutFolder files = new CutFolder(folder, Long.MAX_VALUE);
        SnapshotStore store = SnapshotStore.open(files);
        Bytes content = Bytes.utf8("a part of the state that two snapshots share");
        Chunk chunk = new Chunk(0, content.length(), Hash.of(content), RecordFormat.crc(content));
        SnapshotStore.Draft written = store.draft();
        SnapshotStore.Draft fetched = store.draft();
        files.duringNextSync(() -> fetched.save(chunk, content));

        written.save(chunk, content);

        assertThat(written.holds(chunk)).isTrue();
        assertThat(folder.list()).containsExactly(chunk.file());
    }

    @Test
    void F22_aSnapshotThatFindsNoRoomGivesItsSpaceBackAndTheNextOneIsTaken() throws Exception {
        CutFolder disk = new CutFolder(folder, Long.MAX_VALUE);
        MerkleState state = States.of(19, 30_000, 400);
        DrivenLoop loop = new DrivenLoop();
        List<Event> reported = new ArrayList<>();
        SnapshotWriter taking =
                new SnapshotWriter(SnapshotStore.open(disk), Runnable::run, loop, loop, Settings.NONE, reported::add);
        WriteJob.Metadata metadata = new WriteJob.Metadata(1, Hash.ZERO, States.MEMBERS, Pace.NONE);

        disk.room(3 << 20);
        taking.take(new FrozenGroup(10, 0, state.freeze(), null), metadata);
        while (reported.isEmpty()) {
            loop.advance(SECOND);
        }
        assertThat(disk.writtenBytes()).isGreaterThan(1 << 20);
        assertThat(folder.list()).isEmpty();

        disk.room(Long.MAX_VALUE);
        taking.take(new FrozenGroup(20, 0, state.freeze(), null), metadata);
        while (reported.size() < 2) {
            loop.advance(SECOND);
        }
        assertThat(reported.get(0)).isInstanceOf(Event.SnapshotRefused.class);
        assertThat(reported.get(1)).isInstanceOfSatisfying(Event.SnapshotReady.class, e -> assertThat(
                        e.mark().index())
                .isEqualTo(20));
    }

    @Test
    void aWriterIsReadyOnlyAfterItHasReportedTheLastSnapshot() throws Exception {
        DrivenLoop loop = new DrivenLoop();
        List<Boolean> readyAtReport = new ArrayList<>();
        SnapshotWriter[] taking = {null};
        taking[0] = new SnapshotWriter(
                SnapshotStore.open(folder),
                Runnable::run,
                loop,
                loop,
                Settings.NONE,
                outcome -> readyAtReport.add(taking[0].ready(true)));

        taking[0].take(
                new FrozenGroup(10, 0, States.of(19, 100, 40).freeze(), null),
                new WriteJob.Metadata(1, Hash.ZERO, States.MEMBERS, Pace.NONE));
        while (readyAtReport.isEmpty()) {
            loop.advance(SECOND);
        }

        assertThat(readyAtReport).containsExactly(false);
        assertThat(taking[0].ready(true)).isTrue();
    }

    @Test
    void F22_whatAnInterruptedSnapshotLeftIsRemovedAtTheNextStart() throws Exception {
        Manifest whole = States.write(SnapshotStore.open(folder), 10, States.of(20, 200, 50));
        WriteJob interrupted = States.writing(SnapshotStore.open(folder), 20, States.of(21, 5_000, 400), null);
        interrupted.step();
        interrupted.step();
        assertThat(folder.list()).hasSizeGreaterThan(2);

        SnapshotStore.open(folder).sweep();

        assertThat(folder.list()).containsExactly(whole.chunks().get(0).file(), whole.file());
    }

    @Test
    void onlyTheNewestStayAndWhatIsBeingFetched() throws Exception {
        SnapshotStore store = SnapshotStore.open(folder);
        Manifest pinned = States.write(store, 10, States.of(11, 100, 50));
        States.write(store, 20, States.of(12, 100, 50));
        States.write(store, 30, States.of(13, 100, 50));
        States.write(store, 40, States.of(14, 100, 50));

        store.prune(2, Set.of(pinned.id()));

        assertThat(store.manifests()).extracting(Manifest::index).containsExactly(40L, 30L, 10L);
        assertThat(folder.list()).hasSize(6);
        assertThat(LoadedSnapshot.load(store, pinned).state().root()).isEqualTo(pinned.root());
    }

    @Test
    void aTransferThatTheLogHasOvertakenGivesItsSpaceBack() throws Exception {
        SnapshotStore store = SnapshotStore.open(folder);
        Manifest wanted = States.write(SnapshotStore.open(new InMemoryFolder()), 20, States.of(20, 100, 50));
        SnapshotStore.Draft transfer = store.draft();
        transfer.expect(wanted);
        transfer.abandon();

        store.pruneBefore(10, 0, Set.of());
        assertThat(store.pending()).containsExactly(wanted);

        store.pruneBefore(30, 0, Set.of());
        assertThat(folder.list()).isEmpty();
    }

    @Test
    void theSnapshotMarkedBeforeStaysWhateverWasWrittenSince() throws Exception {
        SnapshotStore store = SnapshotStore.open(folder);
        for (int index = 10; index <= 60; index += 10) {
            States.write(store, index, States.of(index, 100, 50));
        }

        // 30 and 40 were written and never marked; a log that loses its end is back at 20.
        store.pruneBefore(50, 20, Set.of());
        assertThat(store.manifests()).extracting(Manifest::index).containsExactly(60L, 50L, 40L, 30L, 20L);

        store.pruneBefore(60, 50, Set.of());
        assertThat(store.manifests()).extracting(Manifest::index).containsExactly(60L, 50L);

        States.write(store, 70, States.of(70, 100, 50));
        store.pruneBefore(60, 0, Set.of());
        assertThat(store.manifests()).extracting(Manifest::index).containsExactly(70L, 60L, 50L);
    }

    @Test
    void whatIsBeingWrittenIsNotSweptAway() throws Exception {
        SnapshotStore store = SnapshotStore.open(folder);
        WriteJob writing = States.writing(store, 10, States.of(15, 5_000, 400), null);
        writing.step();
        writing.step();
        store.prune(2, Set.of());
        while (writing.step() == null) {
            store.prune(2, Set.of());
        }
        assertThat(States.newest(folder)).isNotNull();
    }
}
