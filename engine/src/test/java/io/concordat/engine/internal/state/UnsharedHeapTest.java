package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What an old state keeps alive beside a later one. */
@NullMarked
class UnsharedHeapTest {
    private final Random random = new Random(1);

    private FrozenState edited(FrozenState state, int edits) {
        FrozenState next = state;
        for (int i = 0; i < edits; i++) {
            Bytes key = Bytes.utf8("k" + random.nextInt(3_000));
            next = random.nextInt(3) == 0
                    ? next.without(key)
                    : next.with(key, Bytes.wrap(new byte[random.nextInt(500)]));
        }
        return next;
    }

    private static Set<Object> objectsBelow(TreeNode node) {
        Set<Object> all = Collections.newSetFromMap(new IdentityHashMap<>());
        if (node instanceof TreeBranch branch) {
            for (TreeNode child : branch.children) {
                all.add(child);
                all.addAll(objectsBelow(child));
            }
        } else {
            Collections.addAll(all, ((TreeLeaf) node).entries);
        }
        return all;
    }

    @Test
    void aTreeCountsExactlyTheObjectsThatItDoesNotShare() {
        TreeState old = TreeState.EMPTY;
        for (int round = 0; round < 100; round++) {
            TreeState later = round == 50 ? TreeState.EMPTY : (TreeState) edited(old, 1 << random.nextInt(10));
            Set<Object> shared = objectsBelow(later.top);
            long expected = objectsBelow(old.top).stream()
                    .filter(each -> !shared.contains(each))
                    .mapToLong(each -> each instanceof TreeNode ? TreeDifference.NODE_BYTES : Entries.heapBytes(each))
                    .sum();

            assertThat(old.heapBytesBeyond(later)).isEqualTo(expected);
            old = later;
        }
    }

    @Test
    void bucketsCountAReplacedValueAndItsPath() {
        Bytes hot = Bytes.utf8("hot");
        FrozenState old = edited(BucketState.EMPTY, 5_000).with(hot, Bytes.wrap(new byte[10_000]));

        assertThat(old.heapBytesBeyond(old)).isZero();
        assertThat(old.heapBytesBeyond(old.with(hot, hot))).isBetween(10_000L, 11_000L);
        assertThat(old.heapBytesBeyond(BucketState.EMPTY)).isEqualTo(old.heapBytes());
    }
}
