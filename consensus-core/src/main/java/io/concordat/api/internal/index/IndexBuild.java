package io.concordat.api.internal.index;

import io.concordat.api.Codec;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.DeclaredIndex;
import io.concordat.api.internal.StoredValues;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Gives the engine an index to prepare and to complete. */
public record IndexBuild(StoredIndex<?, ?> index, IndexSteps steps, @Nullable Codec<?> values)
        implements DeclaredIndex {
    @Override
    public String shortName() {
        return index.shortName();
    }

    @Override
    public String name() {
        return index.name();
    }

    @Override
    public @Nullable List<?> format() {
        return withUniqueness(StoredValues.formatOf(index.map.keys(), values, index.keys()));
    }

    @Override
    public @Nullable List<?> formatOfEntries() {
        return withUniqueness(StoredValues.formatOf(index.map.keys(), index.keys()));
    }

    private @Nullable List<?> withUniqueness(@Nullable List<?> codecs) {
        return codecs == null ? null : List.of(index.isUnique(), codecs);
    }

    @Override
    public KeyedState rows() {
        return index.map.state;
    }

    @Override
    public KeyedState entries() {
        return index.entries;
    }

    @Override
    public @Nullable Bytes entryFor(Bytes row, Bytes stored) {
        return index.entryFor(row, stored, new MapIndexes.Decoded());
    }

    @Override
    public String describe(Bytes row) {
        return index.map.describe(row);
    }

    @Override
    public Standing standing() {
        IndexProgress stored = index.progress();
        if (stored == null || !index.isOfThisVersion(stored)) {
            return stored != null && stored.phase() == IndexProgress.Phase.COMPLETE
                    ? Standing.INHERITED
                    : Standing.UNBEGUN;
        } else if (stored.phase() == IndexProgress.Phase.COMPLETE) {
            return Standing.COMPLETE;
        }
        return stored.obstacle() == IndexProgress.Obstacle.NONE ? Standing.UNDER_WAY : Standing.STUCK;
    }

    @Override
    public void step(Expiry now) {
        int unused = steps.run(Bytes.EMPTY, now, Integer.MAX_VALUE);
    }

    @Override
    public void markComplete() {
        store(IndexProgress.Phase.COMPLETE);
    }

    @Override
    public void trust() {
        store(IndexProgress.Phase.CLEARING);
    }

    private void store(IndexProgress.Phase phase) {
        String version = Objects.requireNonNullElse(index.version(), "");
        index.store(IndexProgress.at(phase, version, Bytes.EMPTY, phase != IndexProgress.Phase.COMPLETE));
    }
}
