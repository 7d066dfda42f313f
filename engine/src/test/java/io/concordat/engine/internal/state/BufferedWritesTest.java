package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The writes of a batch wait in a buffer. Neither readers nor the root can tell when it is emptied. */
@Tag("slow")
class BufferedWritesTest {
    private static final int KEYS = 700;
    /** The hash of the roots after each batch of {@link #history}. Stored logs must give the same ones. */
    private static final String ROOTS = "020cec6e4253471647e3a42709db505b542ccf18164c05dbc46dd37d8ae65211";

    private static Bytes key(int number) {
        return new ByteWriter(4).u32(number).toBytes();
    }

    private static Map<Bytes, Bytes> content(FrozenState state) {
        Map<Bytes, Bytes> all = new TreeMap<>();
        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> all.put(key, value) == null);
        return all;
    }

    /** Commands of a few writes, of which some fail. {@code freezesOneIn}: 0 for never. */
    private static String history(MerkleState state, int freezesOneIn) {
        Random random = new Random(5);
        Random reads = new Random(freezesOneIn);
        state.follow(CrcFingerprints.RULE);
        FrozenState expected = BucketState.EMPTY;
        Hash roots = Hash.ZERO;
        for (int batch = 0; batch < 400; batch++) {
            state.writable(true);
            for (int command = random.nextInt(batch % 3 == 0 ? 3 : 30); command > 0; command--) {
                state.mark();
                FrozenState before = expected;
                for (int write = random.nextInt(5); write > 0; write--) {
                    Bytes key = key(random.nextInt(random.nextBoolean() ? 8 : KEYS));
                    if (random.nextInt(10) < (batch < 250 ? 2 : 8)) {
                        assertThat(state.remove(key)).isEqualTo(expected.get(key) != null);
                        expected = expected.without(key);
                    } else {
                        Bytes value = Bytes.wrap(new byte[random.nextInt(4) * 100]);
                        state.put(key, value);
                        expected = expected.with(key, value);
                    }
                    assertThat(state.get(key)).isEqualTo(expected.get(key));
                    if (freezesOneIn > 0 && reads.nextInt(freezesOneIn) == 0) {
                        assertThat(state.freeze().fingerprint()).isEqualTo(expected.fingerprint());
                    }
                }
                assertThat(state.changedSinceMark()).isEqualTo(!expected.equals(before));
                if (random.nextInt(4) == 0) {
                    state.undo();
                    expected = before;
                    assertThat(state.changedSinceMark()).isFalse();
                }
                assertThat(state.flatBytes()).isEqualTo(expected.flatBytes());
            }
            state.writable(false);
            assertThat(content(state.freeze())).isEqualTo(content(expected));
            assertThat(state.fingerprint()).isEqualTo(expected.fingerprint());
            assertThat(state.bytes()).isEqualTo(TreeState.of(expected).heapBytes());
            roots = Hash.of(roots.bytes(), state.root().bytes());
        }
        return roots.toHex();
    }

    @Test
    void theRootsAreTheSameHoweverOftenTheStateIsFrozenWithinABatch() {
        for (int oneIn : new int[] {0, 1, 3, 40}) {
            assertThat(history(new MerkleState(TreeState.EMPTY), oneIn)).isEqualTo(ROOTS);
        }
    }

    @Test
    void aThreadThatReadsDuringBatchesChangesNoRoot() {
        MerkleState state = new MerkleState(TreeState.EMPTY);
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            for (int i = 0; !over.get(); i++) {
                state.get(key(i % KEYS));
                assertThat(state.count(KeyRange.prefix(Bytes.EMPTY))).isLessThanOrEqualTo(KEYS);
                LockSupport.parkNanos(1_000);
            }
        });
        try {
            assertThat(history(state, 0)).isEqualTo(ROOTS);
        } finally {
            over.set(true);
        }
        reader.join();
    }

    /** Repeats {@code call} with a little more stack each time, until it has enough. */
    @SuppressWarnings("InfiniteRecursion") // it ends with the stack
    static void withLeastStack(Runnable call) {
        try {
            withLeastStack(call);
        } catch (StackOverflowError e) {
            call.run();
        }
    }

    @Test
    void anErrorInAScanLosesNoEarlierCommand() {
        MerkleState state = new MerkleState(TreeState.EMPTY);
        KeyRange all = KeyRange.all();
        state.put(key(0), key(0));
        assertThat(state.count(all)).isOne();
        state.put(key(1), key(1));
        state.mark();
        withLeastStack(() -> state.count(all));
        state.undo();
        assertThat(state.get(key(1))).isEqualTo(key(1));
    }

    @Test
    void keysWithEqualHashesKeepTheirOwnValuesWhileTheBufferGrows() {
        Map<Integer, Bytes> byHash = new HashMap<>();
        Random random = new Random(1);
        Bytes one = null;
        Bytes other = null;
        while (other == null) {
            one = new ByteWriter(8).u64(random.nextLong()).toBytes();
            other = byHash.put((int) FastHash.of(one, 0), one);
        }
        WriteBuffer buffer = new WriteBuffer(TreeState.EMPTY);
        buffer.set(one, key(1));
        assertThat(buffer.get(other)).isNull();
        buffer.set(other, key(2));
        for (int number = 0; number < 5_000; number++) {
            buffer.set(key(number), key(number));
            assertThat(buffer.get(key(number / 2))).isEqualTo(key(number / 2));
            assertThat(buffer.get(one)).isEqualTo(key(1));
            assertThat(buffer.get(other)).isEqualTo(key(2));
        }
        assertThat(buffer.toTree().count()).isEqualTo(5_002);
    }

    /** The shape of a tree is part of its root, so stored logs depend on this order. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysAreAddedAndRemovedInTheirOrderAlsoIfTheStateIsFrozenAfterEachRemoval(boolean freezes) {
        FrozenState before = TreeState.EMPTY;
        for (int even = 0; even < 200; even += 2) {
            before = before.with(key(even), key(even));
        }
        FrozenState inOrder = before;
        for (int each = 0; each < 150; each++) {
            inOrder = each % 2 == 0 ? inOrder.without(key(each)) : inOrder.with(key(each), key(each));
        }
        MerkleState state = new MerkleState(before);

        for (int even = 148; even >= 0; even -= 2) {
            state.remove(key(even));
            if (freezes) {
                state.freeze();
            }
        }
        for (int odd = 1; odd < 150; odd += 2) {
            state.put(key(odd), key(odd));
        }
        state.writable(false);

        assertThat(state.freeze().root()).isEqualTo(inOrder.root());
    }

    @Test
    void aWriteThatWasUndoneLeavesNothingToRevert() {
        MerkleState state = new MerkleState(TreeState.EMPTY.with(key(1), key(1)));
        FrozenState before = state.freeze();
        state.put(key(1), key(1));
        state.mark();
        state.put(key(2), key(2));
        state.undo();
        assertThat(state.revertTo(before)).isFalse();
        state.put(key(1), key(3));
        assertThat(state.revertTo(before)).isTrue();
        assertThat(state.get(key(1))).isEqualTo(key(1));
    }

    @Test
    void anArrayThatIsUsedAgainAfterAWriteChangesNoEntry() {
        MerkleState state = new MerkleState(TreeState.EMPTY);
        byte[] reused = new byte[1];
        for (int round = 0; round < 2; round++) {
            for (reused[0] = 0; reused[0] < 3; reused[0]++) {
                state.put(Bytes.wrap(reused), Bytes.wrap(reused));
            }
        }
        assertThat(content(state.freeze())).hasSize(3).allSatisfy((key, value) -> assertThat(value)
                .isEqualTo(key));
    }
}
