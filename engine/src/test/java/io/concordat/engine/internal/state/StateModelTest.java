package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.execution.InitialState;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/**
 * The state behaves as a sorted map, and has the roots that members of other releases compute. The expected hashes
 * were recorded by running these tests on release 0.9, so they must never be updated from a later build.
 */
class StateModelTest {
    @Test
    void batchesGiveTheResultsOfASortedMapAndTheReleasedRoots() {
        Hash all = Hash.ZERO;
        for (int seed = 0; seed < 16; seed++) {
            RandomCommands commands = new RandomCommands(seed, Runnable::run);
            for (int batch = 0; batch < 15; batch++) {
                all = Hash.of(all.bytes(), commands.batch(25).bytes());
            }
        }
        assertThat(all.toHex()).isEqualTo("d8be29f8d16a7115acd91d682cac805d800488f16d5fc51cc6252897c5ea4c72");
    }

    @Test
    void errorsThatAMachineCatchesChangeNothing() throws Exception {
        RandomCommands calm = new RandomCommands(2, Runnable::run);
        RandomCommands failing = new RandomCommands(2, BufferedWritesTest::withLeastStack);
        for (int batch = 0; batch < 4; batch++) {
            // The calm run goes first, because a class whose initialization overflows the stack stays unusable.
            Hash expected = calm.batch(6);
            FutureTask<Hash> actual = new FutureTask<>(() -> failing.batch(6));
            // The cost of an overflow grows with the size of the stack.
            new Thread(null, actual, "small stack", 160 << 10).start();
            assertThat(actual.get()).isEqualTo(expected);
        }
    }

    @Test
    void narrowNodesThatGrowAndShrinkInOneBatchGiveTheReleasedRoots() {
        Random random = new Random(1);
        Hash all = Hash.ZERO;
        for (int size : new int[] {13, 15, 16, 148, 156, 184, 192}) {
            MerkleState regular = new MerkleState();
            for (int i = 0; i < size; i++) {
                regular.put(key(3L * i), Bytes.EMPTY);
            }
            regular.becomeTree();
            for (int span = 10; span < 150; span++) {
                MerkleState state = new MerkleState(regular.freeze());
                for (int left = random.nextInt(2 * span); left > 0; left--) {
                    int back = random.nextInt(span % 2 == 0 ? 12 : span);
                    if (random.nextInt(span % 2 == 0 ? 12 : span) > back) {
                        state.remove(key(3 * size - back));
                    } else {
                        state.put(key(3 * size - back), key(back));
                    }
                }
                all = Hash.of(all.bytes(), state.root().bytes());
            }
        }
        assertThat(all.toHex()).isEqualTo("f04e7a90dfafd35fbf515ffaaa9b9ec4f73173b1ec24f2a0c9662a6cd3fd2d10");
    }

    @Test
    void anImportThatScansGivesTheReleasedRoot() {
        InitialState imported = new InitialState();
        KeyedState state = imported.ofMachine();
        Random random = new Random(1);
        for (int i = 0; i < 500; i++) {
            state.put(key(random.nextInt(2_000)), key(i % 7 == 0 ? state.count(KeyRange.all()) : i));
        }
        assertThat(imported.freeze().view().root().toHex())
                .isEqualTo("24bba13681d279004c473af332f40b0358c01be9205bf6d47b4fc3f8323b5523");
    }

    private static Bytes key(long number) {
        return Bytes.utf8(Long.toString(1_000 + number));
    }
}
