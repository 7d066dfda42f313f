package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.state.MerkleState;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a snapshot checks before it may replace the log. */
class WrittenDataTest {
    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aChangedArrayIsRefusedWhetherOrNotItWasHashedBefore(boolean tree, boolean hashed) throws IOException {
        SnapshotStore store = SnapshotStore.open(new InMemoryFolder());
        MerkleState state = tree ? States.of(1, 50, 600) : States.inBuckets(1, 50, 600);
        Manifest intact = States.write(store, 1, state);
        byte[] seats = new byte[400];
        state.put(Bytes.utf8("hall"), Bytes.wrap(seats));
        var frozen = state.freeze();
        if (hashed) {
            assertThat(frozen.root()).isNotEqualTo(intact.root());
        }
        seats[7] = 1;

        assertThatThrownBy(() -> States.write(store, 2, state)).isInstanceOf(DamagedStateException.class);
        SnapshotWriter.writeAside(
                store,
                new FrozenGroup(2, 0, frozen, null),
                new SnapshotWriter.WriteJob.Metadata(3, intact.hash(), States.MEMBERS, intact.pace()));
        assertThat(store.asideFile()).as("a repair still keeps the evidence").isNotNull();
        assertThat(store.manifests()).containsExactly(intact);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void anArrayThatIsReusedAsItsEntryLeavesDoesNoHarm(boolean tree, boolean removed) throws IOException {
        SnapshotStore store = SnapshotStore.open(new InMemoryFolder());
        MerkleState state = tree ? States.of(1, 50, 600) : States.inBuckets(1, 50, 600);
        Bytes key = Bytes.utf8("hall");
        byte[] buffer = new byte[512];
        state.put(key, Bytes.wrap(buffer));
        States.write(store, 1, state);

        buffer[7] = 1;
        if (removed) {
            state.remove(key);
        } else {
            state.put(key, Bytes.wrap(buffer, 0, 400));
        }

        MerkleState loaded =
                LoadedSnapshot.load(store, States.write(store, 2, state)).state();
        assertThat(loaded.get(key)).isEqualTo(state.get(key));
        assertThat(loaded.fingerprint()).as("what a restarted member reports").isEqualTo(state.fingerprint());
    }

    /** Old logs may rely on it, and no check of a replay would notice a copy. */
    @Test
    void anUpdateOfAStoredArrayStaysVisibleAndChangesNoFingerprint() {
        MerkleState state = States.of(1, 50, 600);
        byte[] seats = new byte[400];
        state.put(Bytes.utf8("hall"), Bytes.wrap(seats));
        int fingerprint = state.fingerprint();

        seats[7] = 1;

        assertThat(state.get(Bytes.utf8("hall")).u64(0)).isEqualTo(1);
        assertThat(state.fingerprint()).isEqualTo(fingerprint);
    }

    @Test
    void aPatchPassesOnlyIfItGivesItsChunk() {
        Bytes base = Bytes.utf8("seat ".repeat(100));
        Bytes chunk = Bytes.concat(base, Bytes.utf8("a"));
        Bytes other = Bytes.concat(base, Bytes.utf8("b"));
        Bytes patch = Patch.between(base, chunk, 200);

        assertThat(Patch.gives(patch, base, chunk)).isTrue();
        assertThat(Patch.gives(patch, base, other)).isFalse();
        assertThat(Patch.gives(patch, other, chunk)).isFalse();
        assertThat(Patch.gives(patch.slice(0, 20), base, chunk)).isFalse();
    }
}
