package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyRange;
import io.concordat.api.StateMachine.Frozen;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.execution.StoreRecord;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.snapshot.Manifest.Chunk;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.PrunedTree;
import io.concordat.engine.internal.state.TreeState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Offline tools stream a snapshot. The loaded state is the reference for what they find and write. */
class StateExcerptTest {
    private static final Roster ROSTER =
            new Roster("raft", List.of(new ClusterMember(1, Hash.ZERO.bytes(), true, "", 0, 0, "")));
    private static final Configuration NEXT = Configuration.first(
                    ROSTER,
                    List.of(),
                    List.of(new GroupDefinition(0, "main", List.of(), List.of("1"), 0)),
                    Settings.NONE,
                    6)
            .next();

    private final Random random = new Random(1);

    @Test
    void aRestoreWritesWhatTheLoadedStateGives() throws Exception {
        for (int round = 0; round < 240; round++) {
            MerkleState state = state(round % 8 != 0, random.nextInt(round % 5 == 0 ? 1_000 : 40));
            if (round < 3) {
                // These span chunks, and give buckets several sections.
                state.put(key(), bytes(Chunk.MAX + 1));
                state.put(Bytes.wrap(new byte[] {0, 'h'}), bytes(Chunk.MAX + 1));
            }
            Bytes content = bytes(100);
            Frozen own = round % 3 == 0 ? null : out -> out.write(content.toArray());
            if (round % 3 == 2) {
                state.put(Bytes.wrap(new byte[] {0, 'd'}), StoreRecord.encode(new Summary(Hash.of(content), 100)));
            }
            SnapshotStore store = SnapshotStore.open(new InMemoryFolder());
            Manifest saved = States.write(store, 5, States.withGroupFacts(5, state), own);
            ForeignSnapshot backup = new ForeignSnapshot(
                    saved.id(),
                    saved.encode(),
                    number -> number < saved.chunks().size() ? store.wholeChunk(saved, number) : content);
            FrozenGroup loaded = backup.loadWhole();

            backup.verify();
            FrozenGroup streamed = backup.load();

            assertThat(streamed.stateBytes()).isEqualTo(loaded.stateBytes());
            assertThat(restored(streamed)).as("round %d", round).isEqualTo(restored(loaded));
        }
    }

    @Test
    void putsThatSplitNodesUpToTheTopGiveTheSameSnapshot() throws Exception {
        for (int entries : new int[] {0, 1, 16, 17, 150, 200, 2_000}) {
            MerkleState whole = state(true, entries);
            SnapshotStore store = SnapshotStore.open(new InMemoryFolder());
            NavigableSet<Bytes> keys = new TreeSet<>(List.of(Bytes.EMPTY, Bytes.utf8("last")));
            Bytes crowded = key();
            while (keys.size() < 600) {
                keys.add(Bytes.concat(crowded, bytes(2)));
            }
            NavigableSet<Bytes> held = Restoration.keys();
            held.addAll(keys);
            MerkleState excerpt = new MerkleState(LoadedSnapshot.excerpt(store, States.write(store, 1, whole), held));

            for (Bytes key : keys) {
                whole.put(key, key);
                excerpt.put(key, key);
            }

            assertThat(States.write(store, 2, excerpt)).isEqualTo(States.write(store, 2, whole));
        }
    }

    @Test
    void streamingFindsTheDamageThatLoadingFinds() throws Exception {
        for (int round = 0; round < 300; round++) {
            InMemoryFolder folder = new InMemoryFolder();
            SnapshotStore store = SnapshotStore.open(folder);
            Manifest intact = States.write(
                    store, 5, state(round % 4 != 0, 5 + random.nextInt(60)), out -> out.write(new byte[9]));
            LoadedSnapshot.verifyContent(store, intact);
            Manifest damaged = damaged(intact, folder);

            assertThat(new Throwable[] {
                        catchThrowable(() -> LoadedSnapshot.load(store, damaged)),
                        catchThrowable(() -> LoadedSnapshot.verifyContent(store, damaged)),
                        catchThrowable(() -> LoadedSnapshot.excerpt(store, damaged, Restoration.keys()))
                    })
                    .as("round %d", round)
                    .allMatch(DamagedSnapshotException.class::isInstance);
        }
    }

    @Test
    void anExcerptHoldsFewEntriesAndRefusesTheOthers() throws Exception {
        SnapshotStore store = SnapshotStore.open(new InMemoryFolder());
        Manifest saved = States.write(store, 5, state(true, 20_000));

        TreeState pruned = PrunedTree.read(store.keyedBytes(saved), saved.bytes(), Restoration.keys());
        StateExcerpt excerpt = LoadedSnapshot.excerpt(store, saved, Restoration.keys());

        assertThat(pruned.count()).isLessThan(300);
        pruned.scan(KeyRange.prefix(Bytes.EMPTY), (key, value) -> {
            assertThat(value.length()).isLessThan(255);
            return true;
        });
        assertThatThrownBy(() -> excerpt.with(key(), Bytes.EMPTY)).isInstanceOf(UnsupportedOperationException.class);
    }

    /** Spoils one chunk. Half of the time the manifest names the spoiled one, so that only the state hash differs. */
    private Manifest damaged(Manifest of, InMemoryFolder folder) throws IOException {
        List<Chunk> chunks = new ArrayList<>(of.chunks());
        Chunk old = chunks.get(random.nextInt(5) == 0 ? chunks.size() - 1 : 0);
        byte[] content = folder.read(old.file(), Chunk.MAX).toArray();
        int at = random.nextInt(content.length);
        content[at] ^= (byte) (1 << random.nextInt(8));
        Bytes spoiled = Bytes.wrap(content, 0, random.nextInt(4) == 0 ? Math.max(1, at) : content.length);
        Chunk named = random.nextBoolean()
                ? old
                : new Chunk(old.section(), spoiled.length(), Hash.of(spoiled), RecordFormat.crc(spoiled));
        folder.delete(old.file());
        if (random.nextInt(10) > 0) {
            folder.write(named.file(), spoiled);
        }
        Collections.replaceAll(chunks, old, named);
        return new Manifest(
                of.index(), of.term(), of.hash(), of.membership(), 0, of.pace(), of.keyed(), of.own(), chunks, null);
    }

    /** The hashes of the files that a restore writes. */
    private static Map<String, Hash> restored(FrozenGroup saved) throws IOException {
        FrozenGroup base = new Restoration(77, false).base(saved, ROSTER.membership(0), NEXT);
        InMemoryFolder folder = new InMemoryFolder();
        States.write(SnapshotStore.open(folder), base.index(), new MerkleState(base.view()), base.own());
        Map<String, Hash> files = new TreeMap<>();
        for (String file : folder.list()) {
            files.put(file, Hash.of(folder.read(file, Integer.MAX_VALUE)));
        }
        return files;
    }

    /** Each put is applied by itself, so a tree gets nodes of all widths. */
    private MerkleState state(boolean tree, int entries) {
        MerkleState state = tree ? new MerkleState(TreeState.EMPTY) : new MerkleState();
        for (int i = 0; i < entries; i++) {
            state.put(key(), bytes(random.nextInt(20) == 0 ? 245 + random.nextInt(20) : random.nextInt(8)));
            state.freeze();
        }
        return state;
    }

    /** Before, between or after the group's own keys. */
    private Bytes key() {
        return Bytes.concat(Bytes.wrap(new byte[] {0, (byte) ('a' + random.nextInt(16))}), bytes(3));
    }

    private Bytes bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }
}
