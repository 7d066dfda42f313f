package io.concordat.storage.internal.segments;

import static io.concordat.storage.internal.segments.DrivenStore.key;
import static io.concordat.storage.internal.segments.DrivenStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentPowerCutTest {
    private static final int CUTS = Integer.getInteger("segments.cuts", 120);

    @TempDir
    private Path folder;

    /** The files are reused many times, and each start follows the remains of all earlier cuts. */
    @Test
    void S30_S42_aPowerCutAtAnyMomentKeepsEveryReportedWriteAndAllOrNothingOfTheNext() throws IOException {
        Random random = new Random(1);
        SortedMap<Bytes, Bytes> reported = new TreeMap<>();
        int lost = 0;
        try (DrivenStore driven = new DrivenStore(folder)) {
            for (int cut = 0; cut < CUTS; cut++) {
                driven.disk.operationsLeft = random.nextInt(40);
                SortedMap<Bytes, Bytes> withNext = writeUntilFailure(driven, reported, random);
                driven.store.close();
                int odds = 1 + random.nextInt(6);
                driven.disk.cutPower(() -> random.nextInt(odds) == 0);
                driven.restart();
                SortedMap<Bytes, Bytes> found = driven.content();
                assertThat(found.equals(reported) || found.equals(withNext))
                        .as("the content after cut %d", cut)
                        .isTrue();
                lost += found.equals(withNext) ? 0 : 1;
                reported = found;
            }
        }
        assertThat(lost).isBetween(1, CUTS - 1);
        assertThat(SegmentManifest.read(folder).firstSegment())
                .as("segments freed")
                .isGreaterThan(CUTS / 2);
    }

    /** Adds the successful writes to {@code reported}, and returns the content that the failed one would give. */
    private static SortedMap<Bytes, Bytes> writeUntilFailure(
            DrivenStore driven, SortedMap<Bytes, Bytes> reported, Random random) throws IOException {
        while (true) {
            Change[] changes = new Change[1 + random.nextInt(4)];
            for (int i = 0; i < changes.length; i++) {
                changes[i] = change(random);
            }
            try {
                driven.write(changes);
            } catch (StorageException e) {
                SortedMap<Bytes, Bytes> withFailed = new TreeMap<>(reported);
                apply(changes, withFailed);
                return withFailed;
            }
            apply(changes, reported);
            if (random.nextInt(30) == 0) {
                var unused = driven.store.purge();
            }
            if (random.nextInt(3) == 0) {
                driven.runBackground();
            }
        }
    }

    private static Change change(Random random) {
        int group = random.nextInt(3);
        int index = random.nextInt(70);
        return switch (random.nextInt(40)) {
            case 0, 1, 2, 3 -> new Change.DeleteRange(key(group, index), key(group, index + random.nextLong(50)));
            case 4, 5, 6 -> new Change.Delete(key(group, index));
            case 7 -> put(group, index, random.nextInt(2 * DrivenStore.SEGMENT_BYTES), random.nextInt());
            default -> put(group, index, random.nextInt(1_500), random.nextInt());
        };
    }

    private static void apply(Change[] changes, SortedMap<Bytes, Bytes> content) {
        for (Change change : changes) {
            if (change instanceof Change.Put put) {
                content.put(put.key(), put.value());
            } else if (change instanceof Change.Delete delete) {
                content.remove(delete.key());
            } else if (change instanceof Change.DeleteRange range) {
                content.subMap(range.from(), range.toExclusive()).clear();
            }
        }
    }

    @Test
    void S38_aFailedSyncIsTheLastWrite() throws IOException {
        try (DrivenStore driven = new DrivenStore(folder)) {
            driven.disk.operationsLeft = 1;
            assertThatThrownBy(() -> driven.append(0, 1, 1)).hasMessageContaining("Input/output error");
            driven.disk.operationsLeft = Long.MAX_VALUE;
            assertThatThrownBy(() -> driven.append(0, 2, 2)).hasMessageContaining("Input/output error");
            assertThat(driven.store.healthy()).isFalse();
            assertThat(driven.content()).isEmpty();
        }
    }

    /** After a failed sync the page cache still shows the write, and the node would acknowledge it. */
    @Test
    void S37_whatAStartFindsIsOnTheDisk() throws IOException {
        try (DrivenStore driven = new DrivenStore(folder)) {
            driven.disk.operationsLeft = 1;
            assertThatThrownBy(() -> driven.write(put(0, 1, 5_000, 7))).isInstanceOf(StorageException.class);
            driven.disk.operationsLeft = Long.MAX_VALUE;
            driven.restart();
            assertThat(driven.content()).containsOnlyKeys(key(0, 1));
            driven.disk.cutPower(() -> true);
            driven.restart();
            assertThat(driven.content()).containsOnlyKeys(key(0, 1));
        }
    }

    @Test
    void S44_aStartWithSyncsDoesNotBuildOnWritesThatWereMadeWithout() throws IOException {
        try (DrivenStore driven = new DrivenStore(folder)) {
            driven.disk.syncs = false;
            driven.restart();
            driven.append(0, 1, 40);
            driven.disk.syncs = true;
            driven.restart();
            driven.append(0, 41, 41);
            driven.disk.cutPower(() -> true);
            driven.restart();
            assertThat(driven.content()).hasSize(41);
        }
    }

    @Test
    void S36_twoTornWritesInOnePlaceDoNotMakeAWholeOne() throws IOException {
        int first = UnreliableDisk.SECTOR - Frame.HEADER_BYTES - Operation.HEADER_BYTES;
        try (DrivenStore driven = new DrivenStore(folder)) {
            // Only the later sectors of the first attempt arrive, and only the first sector of the second attempt.
            for (int attempt = 0; attempt < 2; attempt++) {
                Change[] changes = {put(0, 1, first, attempt), put(0, 2, 100, attempt)};
                driven.disk.operationsLeft = 1;
                assertThatThrownBy(() -> driven.write(changes)).isInstanceOf(StorageException.class);
                boolean losesFirst = attempt == 0;
                int[] sector = {0};
                driven.disk.cutPower(() -> (sector[0]++ == 0) == losesFirst);
                driven.restart();
                assertThat(driven.content()).isEmpty();
            }
        }
    }
}
