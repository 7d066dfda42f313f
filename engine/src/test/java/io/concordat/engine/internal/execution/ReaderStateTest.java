package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.MerkleState;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A reader sees what the executing instance would see. */
@NullMarked
class ReaderStateTest {
    @Test
    void randomReadsAndWritesGiveTheSameResultsAsInTheHeap() {
        MerkleState heap = new MerkleState();
        heap.becomeTree();
        new RandomAccesses().open(heap);
        MachineCalls calls = new MachineCalls("test");
        ReaderState reader = new ReaderState(calls, new SharedMapCheck(new MachineCalls("test")));

        reader.on(
                heap.freeze(),
                Long.MAX_VALUE,
                null,
                () -> calls.writing("open", () -> {
                    for (int i = 0; i < 500; i++) {
                        // Each open makes further accesses, and stores a digest of what they saw.
                        new RandomAccesses().open(heap);
                        new RandomAccesses().open(reader);
                        assertThat(reader.get(Bytes.EMPTY)).isEqualTo(heap.get(Bytes.EMPTY));
                    }
                    return true;
                }));
    }

    @Test
    void aViewKeepsTheHeapAndTheStoreOfOneMomentOfAMove() {
        MovingGroup group = new MovingGroup(RandomAccesses::new);
        group.activate(group.onDisk(RandomAccesses::new));
        for (int i = 0; i < 40; i++) {
            Bytes expected = group.machine.query(Bytes.EMPTY);
            ReaderView view = group.machine.freezeForReaders(false);
            group.run("c" + i);
            group.idle(4);

            Hash[] seen = {Hash.ZERO};
            view.entries().scan(KeyRange.all(), (key, value) -> {
                seen[0] = Hash.of(seen[0].bytes(), key, value.slice(0, Math.min(value.length(), Hash.LENGTH)));
                return true;
            });
            assertThat(seen[0].bytes()).isEqualTo(expected);
        }
        assertThat(group.unmoved()).isZero();
    }
}
