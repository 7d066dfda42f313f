package io.concordat.raft;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cache is bounded by the heap that its entries take. */
class EntryCacheTest {
    private final EntryCache cache = new EntryCache(0, 100_000);

    private void fill(int entries) {
        Bytes id = Bytes.wrap(new byte[16]);
        Bundle small = Bundle.close(new Bundle.Identity(id, 0, id, Hash.ZERO.bytes()), text -> Bytes.EMPTY);
        for (int index = 1; index <= entries; index++) {
            cache.append(new LogEntry(1, Hash.ZERO, Batch.of(index, 0, 0, List.of(small))), index);
        }
    }

    @Test
    void decodedBundlesCountBesideTheirBytes() {
        fill(300);
        assertThat(cache.find(100))
                .as("300 entries have less than 60,000 bytes")
                .isNull();
        assertThat(cache.find(300)).isNotNull();
    }

    @Test
    void theSizeOfABacklogSurvivesReleaseAndTruncation() {
        fill(100);
        cache.release(40);
        cache.truncate(90);
        cache.append(new LogEntry(2, Hash.ZERO, Batch.of(90, 0, 0, List.of())), 89);

        assertThat(cache.sizeFrom(50, 1 << 20)).isEqualTo(RaftLog.bytes(requireNonNull(cache.range(50, 90, 1 << 20))));
        assertThat(cache.sizeFrom(50, 1)).isEqualTo(RaftLog.bytes(requireNonNull(cache.range(50, 90, 1))));
        assertThat(cache.sizeFrom(50, 1_000)).isEqualTo(1_000);
        assertThat(cache.sizeFrom(39, 1 << 20)).isEqualTo(1 << 20);
        assertThat(cache.sizeFrom(91, 1 << 20)).isZero();
    }

    @Test
    void entriesThatAllMembersHaveAreReleased() {
        fill(100);
        cache.release(40);
        assertThat(cache.find(39)).isNull();
        assertThat(cache.range(40, 100, Integer.MAX_VALUE)).hasSize(61);
    }
}
