package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A snapshot of a tree writes its differences from the one before. */
@Tag("slow")
class PatchedSnapshotsTest {
    private final InMemoryFolder folder = new InMemoryFolder();
    private final Random random = new Random(1);

    private Bytes bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Overwrites, adds and removes entries; returns the bytes of the keys and values written. */
    private long change(MerkleState state, int entries, int writes) {
        long changed = 0;
        for (int i = 0; i < writes; i++) {
            Bytes key = Bytes.utf8("key-" + random.nextInt(entries) + (i % 4 == 0 ? "+" : ""));
            if (i % 4 == 1) {
                state.remove(key);
            } else {
                state.put(key, bytes(100));
                changed += key.length() + 100;
            }
        }
        return changed;
    }

    private static List<String> files(SnapshotFolder folder, String kind) throws IOException {
        return folder.list().stream().filter(file -> file.startsWith(kind)).toList();
    }

    @Test
    void manySnapshotsWriteLittleMoreThanHasChangedAndTheirFilesStayBounded() throws Exception {
        MerkleState state = States.of(1, 10_000, 200);
        States.write(SnapshotStore.open(folder), 1, state);
        CutFolder counted = new CutFolder(folder, Long.MAX_VALUE);
        long changed = 0;
        for (int index = 2; index < 150; index++) {
            SnapshotStore store = SnapshotStore.open(counted);
            changed += change(state, 10_000, 60);
            Manifest written = States.write(store, index, state);
            store.prune(1, Set.of());

            long onDisk = 0;
            for (String file : folder.list()) {
                onDisk += folder.read(file, Integer.MAX_VALUE).length();
            }
            assertThat(onDisk).isLessThan(2 * written.bytes());
            if (index % 10 == 0) {
                assertThat(LoadedSnapshot.load(SnapshotStore.open(folder), written)
                                .state()
                                .root())
                        .isEqualTo(state.root());
            }
        }
        assertThat(counted.writtenBytes()).isLessThan(12 * changed);
    }

    @Test
    void theSnapshotIsTheSameWhateverAMemberHadBefore() throws Exception {
        MerkleState state = States.of(2, 10_000, 200);
        SnapshotStore patched = SnapshotStore.open(folder);
        States.write(patched, 1, state);
        change(state, 10_000, 60);
        SnapshotStore fresh = SnapshotStore.open(new InMemoryFolder());

        Manifest written = States.write(patched, 2, States.withGroupFacts(2, state));

        assertThat(files(folder, "patch-")).isNotEmpty();
        assertThat(States.write(fresh, 2, state).id()).isEqualTo(written.id());
        assertThat(patched.wholeChunk(written, 0)).isEqualTo(fresh.wholeChunk(written, 0));
        assertThat(written.bytes()).isEqualTo(state.freeze().bytes());
        LoadedSnapshot.verify(patched, written);
    }

    @Test
    void noSizeOfValuesGivesMoreChunksThanACheckpointAllows() throws Exception {
        for (int valueBytes : new int[] {1_000, 100_000, 700_000, 1 << 20}) {
            MerkleState state = States.of(3, 0, 0);
            for (int i = 0; i < (6 << 20) / valueBytes; i++) {
                state.put(Bytes.utf8("k" + i), Bytes.wrap(new byte[valueBytes]));
            }
            Manifest written = States.write(SnapshotStore.open(new InMemoryFolder()), 1, state);
            assertThat((long) written.chunks().size())
                    .isLessThanOrEqualTo(SnapshotId.mostChunks(written.bytes()) - SnapshotId.MAX_SECTIONS + 1);
        }
    }

    @Test
    void aManifestThatClaimsTheRootOfAnotherStateIsDisproved() throws Exception {
        SnapshotStore store = SnapshotStore.open(folder);
        MerkleState state = States.withGroupFacts(2, States.of(4, 500, 50));
        TreeSummary signed = new TreeSummary(state.root());
        change(state, 500, 1);
        Manifest m = States.write(store, 2, state);
        Manifest lie = new Manifest(2, m.term(), m.hash(), m.membership(), 0, m.pace(), signed, null, m.chunks(), null);

        assertThatThrownBy(() -> LoadedSnapshot.verify(store, lie))
                .isInstanceOfSatisfying(DamagedSnapshotException.class, e -> assertThat(e.disproved())
                        .isTrue());
    }

    @Test
    void aDamagedPatchOrBaseIsNamedAndTheNextSnapshotDoesWithoutIt() throws Exception {
        for (String kind : List.of("chunk-", "patch-")) {
            InMemoryFolder disk = new InMemoryFolder();
            SnapshotStore store = SnapshotStore.open(disk);
            MerkleState state = States.of(5, 1_000, 200);
            States.write(store, 1, state);
            change(state, 1_000, 20);
            Manifest second = States.write(store, 2, state);
            String file = files(disk, kind).get(0);
            disk.flip(file, 300);

            assertThatThrownBy(() -> LoadedSnapshot.load(store, second))
                    .isInstanceOfSatisfying(DamagedSnapshotException.class, e -> assertThat(e.file())
                            .isEqualTo(file));

            change(state, 1_000, 1);
            Manifest third = States.write(store, 3, state);
            store.prune(1, Set.of());
            assertThat(LoadedSnapshot.load(store, third).state().root()).isEqualTo(state.root());
            assertThat(disk.list()).doesNotContain(file);
        }
    }

    @Test
    void aPowerCutAtAnyMomentLeavesAWholeChain() throws Exception {
        MerkleState state = States.of(6, 1_000, 200);
        MerkleState[] versions = new MerkleState[4];
        for (int i = 0; i < versions.length; i++) {
            change(state, 1_000, 10);
            versions[i] = new MerkleState(state.freeze());
        }
        int published = 0;
        for (int cutAt = 0; published < 3; cutAt++) {
            InMemoryFolder disk = new InMemoryFolder();
            States.write(SnapshotStore.open(disk), 1, versions[0]);
            published = writeUntilCut(new CutFolder(disk, cutAt), versions);
            disk.cut(new SeededRandom(cutAt));

            LoadedSnapshot left = Objects.requireNonNull(States.newest(disk), "cut at " + cutAt);

            assertThat(left.manifest().index()).isGreaterThan(published);
            assertThat(left.state().root())
                    .isEqualTo(versions[(int) left.manifest().index() - 1].root());
        }
    }

    private static int writeUntilCut(CutFolder disk, MerkleState[] versions) {
        int published = 0;
        try {
            SnapshotStore store = SnapshotStore.open(disk);
            while (published + 1 < versions.length) {
                States.write(store, published + 2L, versions[published + 1]);
                published++;
                store.prune(1, Set.of());
            }
            return published;
        } catch (IOException e) {
            return published;
        }
    }

    /** The chunk that had the value either changes again after the purge, or stays a patch of the old one. */
    @Test
    void twoSnapshotsAfterAPurgeLeaveNoFileWithADeletedValue() throws Exception {
        Bytes secret = bytes(40);
        for (int snapshotsBefore = 0; snapshotsBefore < 4; snapshotsBefore++) {
            InMemoryFolder disk = new InMemoryFolder();
            SnapshotStore store = SnapshotStore.open(disk);
            MerkleState state = States.of(9, 10_000, 200);
            state.put(Bytes.utf8("secret"), secret);
            States.write(store, 1, state);
            state.remove(Bytes.utf8("secret"));
            for (int i = 0; i < snapshotsBefore; i++) {
                change(state, 10_000, 60 * i);
                States.write(store, 2 + i, state);
                store.prune(2, Set.of());
            }
            assertThat(holds(disk, secret)).isTrue();

            assertThat(store.purge(5, 5)).isEqualTo(snapshotsBefore == 0);
            assertThat(store.purge(5, 6)).isTrue();
            States.write(store, 10, state);
            change(state, 10_000, 60);
            Manifest last = States.write(store, 11, state);
            store.prune(2, Set.of());

            assertThat(holds(disk, secret))
                    .as("%d snapshots before", snapshotsBefore)
                    .isFalse();
            assertThat(LoadedSnapshot.load(SnapshotStore.open(disk), last)
                            .state()
                            .root())
                    .isEqualTo(state.root());
        }
    }

    private static boolean holds(SnapshotFolder disk, Bytes value) throws IOException {
        for (String file : disk.list()) {
            if (disk.read(file, Integer.MAX_VALUE).toHex().contains(value.toHex())) {
                return true;
            }
        }
        return false;
    }

    @Test
    void aPowerCutKeepsAChunkWhosePatchAPurgeReplaces() throws Exception {
        for (int seed = 0; seed < 20; seed++) {
            InMemoryFolder disk = new InMemoryFolder();
            SnapshotStore store = SnapshotStore.open(disk);
            MerkleState state = States.of(10, 1_000, 200);
            States.write(store, 1, state);
            change(state, 1_000, 10);
            Manifest patched = States.write(store, 2, state);
            store.prune(1, Set.of());
            store.purge(2, 2);

            store.draft().save(patched.chunks().get(0), store.wholeChunk(patched, 0));
            store.sweep();
            assertThat(files(disk, "patch-")).isEmpty();
            disk.cut(new SeededRandom(seed));

            assertThat(LoadedSnapshot.load(SnapshotStore.open(disk), patched)
                            .state()
                            .root())
                    .isEqualTo(state.root());
        }
    }

    @Test
    void aStateInBucketsKeepsTheFilesThatEarlierReleasesRead() throws Exception {
        MerkleState state = States.inBuckets(7, 10_000, 200);
        SnapshotStore store = SnapshotStore.open(folder);
        States.write(store, 1, state);
        change(state, 10_000, 20);

        Manifest second = States.write(store, 2, States.withGroupFacts(2, state));

        assertThat(second.encode().toUtf8()).startsWith("concordat/snapshot/1\n");
        assertThat(files(folder, "patch-")).isEmpty();
        LoadedSnapshot.verify(store, second);
        assertThat(LoadedSnapshot.load(store, second).state().root()).isEqualTo(state.root());
    }

    @Test
    void aPatchOfLargeValuesHoldsLittleMoreThanTheirNewBytes() throws Exception {
        for (int added : new int[] {1, 600, 2_100, 5_000, 20_000, 100_000}) {
            int kept = Math.max(2_000, Math.min(added, 20_000));
            Bytes base = bytes(8 * (kept + 7));
            Bytes[] parts = new Bytes[16];
            Arrays.setAll(parts, i -> i % 2 == 0 ? bytes(added) : base.slice(i / 2 * (kept + 7), kept));
            Bytes target = Bytes.concat(parts);

            Bytes patch = Objects.requireNonNull(Patch.between(base, target, 1 << 20));

            assertThat(Patch.apply(patch, base)).isEqualTo(target);
            assertThat(patch.length()).isLessThan(8 * added + 200);
        }
    }

    @Test
    void editedRecordsOfAnySizeAreFoundBehindALongNewValue() throws Exception {
        Bytes base = bytes(100_000);
        Bytes added = bytes(20_000);
        for (int size : new int[] {96, 97, 128, 129, 172, 258, 1_032}) {
            byte[] edited = base.toArray();
            for (int at = 0; at < edited.length; at += size) {
                edited[at]++;
            }
            for (int shorter = 0; shorter < 40; shorter++) {
                Bytes target = Bytes.concat(added.slice(0, added.length() - shorter), Bytes.wrap(edited));

                Bytes patch = Objects.requireNonNull(Patch.between(base, target, 1 << 20));

                assertThat(Patch.apply(patch, base)).isEqualTo(target);
                assertThat(patch.length())
                        .as("records of %d bytes", size)
                        .isLessThan(added.length() + base.length() / 2);
            }
        }
    }

    @Test
    void theNextSnapshotRepairsTheDamagedFileOfAnUnchangedChunk() throws Exception {
        SnapshotStore store = SnapshotStore.open(folder);
        MerkleState state = States.of(8, 10_000, 200);
        List<Manifest.Chunk> first = States.write(store, 1, state).chunks();
        Manifest.Chunk last = first.get(first.size() - 1);
        folder.flip(last.file(), 30);

        Manifest second = States.write(store, 2, state);

        assertThat(second.chunks()).contains(last);
        assertThat(LoadedSnapshot.load(store, second).state().root()).isEqualTo(state.root());
    }

    @Test
    void aPatchGivesItsTargetWhateverWasInsertedRemovedOrRepeated() throws Exception {
        for (int round = 0; round < 500; round++) {
            Bytes base = round % 3 == 0 ? Bytes.wrap(new byte[random.nextInt(2_000)]) : bytes(random.nextInt(2_000));
            Bytes[] parts = new Bytes[random.nextInt(6)];
            Arrays.setAll(parts, i -> {
                int from = random.nextInt(base.length() + 1);
                return random.nextBoolean()
                        ? bytes(random.nextInt(50))
                        : base.slice(from, random.nextInt(base.length() - from + 1));
            });
            Bytes target = Bytes.concat(parts);

            Bytes patch = Objects.requireNonNull(Patch.between(base, target, 1 << 20));

            assertThat(Patch.apply(patch, base)).isEqualTo(target);
            assertThat(Patch.between(base, target, patch.length() - 1)).isNull();
        }
    }
}
