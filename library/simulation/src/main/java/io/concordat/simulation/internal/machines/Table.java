package io.concordat.simulation.internal.machines;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import org.jspecify.annotations.Nullable;

/**
 * The table of one seed.
 *
 * @param rows how many there can be
 * @param meanBytes the mean size of a value
 * @param filled whether all rows exist before the first command
 * @param failing the share of its commands that throw after they have written. Only keyed homes can undo that
 * @param stateBytes the bound of the group's state
 */
public record Table(Home home, int rows, int meanBytes, boolean filled, double failing, long stateBytes) {
    /** Where a machine keeps the table. */
    public enum Home {
        KEYED_STATE,
        OWN_STRUCTURE,
        DURABLE_STORE,
        KEYED_STORE
    }

    /** Whether commands may throw under this engine revision without stopping the replicas. */
    boolean failsIn(int revision) {
        return failing > 0 && !(home == Home.KEYED_STORE && !new OldEpochRules(revision).undoesStores());
    }

    /** The same bytes for the same {@code seed}. */
    Bytes value(long seed) {
        RandomSource random = new SeededRandom(seed);
        int words = random.below(2 * meanBytes / Long.BYTES + 1);
        ByteWriter out = new ByteWriter(words * Long.BYTES);
        for (int i = 0; i < words; i++) {
            out.u64(random.nextLong());
        }
        return out.toBytes();
    }

    /** The row before the first command. */
    @Nullable
    Bytes first(int row) {
        return filled && row < rows ? value(row) : null;
    }
}
