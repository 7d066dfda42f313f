package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tree of engine revision 3: its content, its shape and its records. */
@Tag("slow")
class TreeStateTest {
    private static Bytes key(int number) {
        return new ByteWriter(4).u32(number).toBytes();
    }

    /** On both sides of the size from which an entry is kept apart. */
    private static Bytes value(Random random) {
        byte[] bytes = new byte[random.nextInt(4) == 0 ? 245 + random.nextInt(10) : random.nextInt(8)];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static TreeState filled(int entries) {
        TreeState tree = TreeState.EMPTY;
        for (int i = 0; i < entries; i++) {
            tree = tree.with(key(i), key(i));
        }
        return tree;
    }

    private static Bytes records(TreeState tree) {
        ByteWriter out = new ByteWriter(1 << 10);
        ByteBuffer header = ByteBuffer.allocate(TreeRecords.HEADER);
        for (TreeRecords at = new TreeRecords(tree); !at.isOver(); at.advance()) {
            at.header(header);
            out.raw(Bytes.copyOf(header.array())).raw(at.key()).raw(at.value());
        }
        return out.toBytes();
    }

    private static TreeState read(Bytes records) throws IOException, MalformedException {
        return TreeRecords.read(new ByteArrayInputStream(records.toArray()), records.length());
    }

    private static Hash rootOf(Bytes records) throws IOException, MalformedException {
        return TreeRecords.rootOf(new ByteArrayInputStream(records.toArray()), records.length(), (key, value) -> true);
    }

    private static int height(TreeNode node) {
        return node instanceof TreeBranch branch ? 1 + height(branch.children[0]) : 1;
    }

    private static long unhashed(TreeNode node) {
        long below = 0;
        for (int i = 0; node instanceof TreeBranch branch && i < branch.width(); i++) {
            below += unhashed(branch.children[i]);
        }
        return below + (node.hash == null ? 1 : 0);
    }

    @Test
    void aTreeThatIsReadBackAtAnyTimeGoesOnLikeOneThatNeverWas() throws Exception {
        for (int seed = 0; seed < 6; seed++) {
            Random random = new Random(seed);
            FrozenState buckets = BucketState.EMPTY;
            for (int i = 0; i < new int[] {0, 1, 13, 145, 146, 1_729}[seed]; i++) {
                buckets = buckets.with(key(i), value(random));
            }
            TreeState steady = TreeState.of(buckets);
            TreeState restored = steady;
            for (int step = 0; step < 12_000; step++) {
                // It grows for one half, and is emptied in the other.
                Bytes key = key(step < 10_000 ? random.nextInt(2_000) : 11_999 - step);
                Bytes value = step >= 10_000 || random.nextInt(10) < (step < 5_000 ? 2 : 8) ? null : value(random);
                buckets = value == null ? buckets.without(key) : buckets.with(key, value);
                steady = value == null ? steady.without(key) : steady.with(key, value);
                restored = value == null ? restored.without(key) : restored.with(key, value);
                if (step % 397 == 0) {
                    Bytes records = records(restored);
                    restored = read(records);
                    assertThat(List.of(restored.root(), rootOf(records))).containsOnly(steady.root());
                    assertThat(steady.bytes()).isEqualTo(records.length());
                    assertThat(content(steady)).containsExactlyEntriesOf(content(buckets));
                    assertThat(List.of(steady.fingerprint(), restored.fingerprint()))
                            .containsOnly(TreeState.of(buckets).fingerprint());
                    assertThat(steady.following(CrcFingerprints.RULE).fingerprint())
                            .isEqualTo(buckets.fingerprint());
                    assertThat(List.of(steady.heapBytes(), restored.heapBytes()))
                            .containsOnly(TreeState.of(buckets).heapBytes());
                    assertThat(List.of(steady.flatBytes(), restored.flatBytes()))
                            .containsOnly(buckets.flatBytes());
                }
            }
            assertThat(steady.root()).isEqualTo(TreeState.EMPTY.root());
        }
    }

    private static Map<Bytes, Bytes> content(FrozenState state) {
        Map<Bytes, Bytes> all = new LinkedHashMap<>();
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> all.put(key, value) == null);
        return all;
    }

    @Test
    void theOrderOfTheWritesOfABatchAndWritesThatWereUndoneDoNotShowInTheRoot() {
        Random random = new Random(3);
        MerkleState one = new MerkleState(TreeState.EMPTY);
        MerkleState other = new MerkleState(TreeState.EMPTY);
        for (int batch = 0; batch < 300; batch++) {
            Map<Bytes, Bytes> writes = new TreeMap<>();
            IntStream.range(0, random.nextInt(batch % 2 == 0 ? 3 : 60))
                    .forEach(i -> writes.put(key(random.nextInt(1_000)), value(random)));
            for (MerkleState state : List.of(one, other)) {
                List<Bytes> keys = new ArrayList<>(writes.keySet());
                Collections.shuffle(keys, random);
                state.writable(true);
                IntStream.range(0, random.nextInt(3)).forEach(i -> state.put(key(random.nextInt(1_000)), key(i)));
                state.undo();
                for (Bytes key : keys) {
                    if (writes.get(key).length() % 3 == 0) {
                        state.remove(key);
                    } else {
                        state.put(key, writes.get(key));
                    }
                }
                Map<Bytes, Bytes> written = content(state.freeze());
                state.writable(false);
                assertThat(content(state.freeze())).isEqualTo(written);
            }
            assertThat(one.root()).isEqualTo(other.root());
        }
    }

    @Test
    void aWriteLeavesOnlyItsPathToBeHashed() {
        TreeState tree = filled(20_000);
        Hash before = tree.root();

        TreeState next = tree.with(key(4_711), Bytes.EMPTY);

        assertThat(unhashed(next.top)).isEqualTo(height(next.top)).isEqualTo(5);
        assertThat(next.root()).isNotEqualTo(before);
    }

    @Test
    void theTreeGetsLowerWhenItIsThinnedOut() {
        TreeState tree = filled(20_000);
        for (int i = 0; i < 20_000; i++) {
            tree = i % 500 == 0 ? tree : tree.without(key(i));
        }
        assertThat(height(tree.top)).isEqualTo(2);
    }

    /** Values computed by a separate program from the format's description. */
    @Test
    void rootsArePartOfTheFormat() {
        assertThat(TreeState.EMPTY
                        .with(Bytes.utf8("a"), Bytes.utf8("1"))
                        .with(Bytes.utf8("b"), Bytes.wrap(new byte[254]))
                        .root()
                        .toHex())
                .isEqualTo("b901367db7a0a1758f0569c203c1eb763e33c85597b3210983569405b54de913");
        assertThat(filled(17).root().toHex())
                .isEqualTo("c0a6cd08b24ceca21f242619900247e9051e1d6c412595f523bee173bd9e669a");
    }

    @Test
    void anEntryOfSeveralMegabytesIsCheckedPieceByPiece() throws Exception {
        TreeState tree = filled(40).with(key(7), Bytes.wrap(new byte[(3 << 20) + 5]));
        assertThat(rootOf(records(tree))).isEqualTo(tree.root());
    }

    @Test
    void changedRecordsAreRefusedOrHaveAnotherRoot() throws Exception {
        TreeState tree = filled(300);
        Bytes records = records(tree);
        for (int at = 0; at < records.length(); at += 2) {
            byte[] changed = records.toArray();
            changed[at] ^= (byte) (1 << (at % 7));
            try {
                assertThat(rootOf(Bytes.wrap(changed))).isNotEqualTo(tree.root());
            } catch (MalformedException e) {
                assertThat(e).hasMessageMatching(".*(longer than|too wide|ends within).*");
            }
        }
        assertThatThrownBy(() -> read(Bytes.wrap(new byte[17 * TreeRecords.HEADER])))
                .hasMessageContaining("too wide");
    }
}
