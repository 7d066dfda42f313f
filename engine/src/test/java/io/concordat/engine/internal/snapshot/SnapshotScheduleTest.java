package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.EpochStart;
import io.concordat.config.Settings;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.TreeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When snapshots are due. */
class SnapshotScheduleTest {
    private static final Settings OFTEN = Settings.of(Map.of("snapshot.every-bytes", "1"));

    private static List<Long> due(int stride, Pace since) {
        return due(stride, since, TreeState.EMPTY);
    }

    private static List<Long> due(int stride, Pace since, FrozenState state) {
        SnapshotSchedule schedule = schedule(EpochStart.PLAIN.withSettings(OFTEN), stride, since);
        List<Long> indexes = new ArrayList<>();
        for (long index = 1; index <= 20; index++) {
            if (schedule.executed(new LogEntry(0, Hash.ZERO, Batch.of(index, index, 0, List.of())), state)) {
                indexes.add(index);
            }
        }
        return indexes;
    }

    @Test
    void oneThatIsDueWaitsForAnIndexWhereItCanBeProved() {
        assertThat(due(8, Pace.NONE)).containsExactly(8L, 16L);
        assertThat(due(1, Pace.NONE)).hasSize(20);
    }

    @Test
    void aLargeStateWaitsUntilTheLogIsAsLargeOrHasEnoughCommandsForItsEntries() {
        MerkleState state = new MerkleState(TreeState.EMPTY);
        Bytes value = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < 17; i++) {
            state.put(Bytes.utf8("k" + i), value);
        }
        FrozenState large = state.freeze();

        assertThat(due(1, new Pace(16 << 20, 16), large)).isEmpty();
        assertThat(due(1, new Pace(large.bytes(), 0), large)).containsExactly(1L);
        assertThat(due(1, new Pace(0, 17), large)).containsExactly(1L);

        EpochStart sixth = EpochStart.PLAIN.withRevision(6).withSettings(OFTEN);
        LogEntry entry = new LogEntry(0, Hash.ZERO, Batch.of(1, 1, 0, List.of()));
        assertThat(schedule(sixth, 1, new Pace(0, 7)).executed(entry, large)).isFalse();
        assertThat(schedule(sixth, 1, new Pace(0, 8)).executed(entry, large)).isTrue();
    }

    @Test
    void aFalsePaceInAManifestDoesNotStopSnapshots() {
        assertThat(due(8, new Pace(Long.MAX_VALUE, 0))).containsExactly(8L, 16L);
    }

    private static SnapshotSchedule schedule(EpochStart epoch, int stride, Pace since) {
        return new SnapshotSchedule(epoch.settings(), new OldEpochRules(epoch.revision()), stride, since);
    }
}
