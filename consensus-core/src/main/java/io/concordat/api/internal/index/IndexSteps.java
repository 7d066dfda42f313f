package io.concordat.api.internal.index;

import io.concordat.api.Condition;
import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.index.IndexProgress.Obstacle;
import io.concordat.api.internal.index.IndexProgress.Phase;
import io.concordat.bytes.Bytes;
import io.concordat.runtime.internal.Invariant;
import io.concordat.text.internal.Thrown;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes an index agree with its map, once for each version of the machine. It first removes the entries that no row
 * gives, and then adds those that are missing. So one procedure fills a new index, and verifies or repairs an old one.
 * Writes keep the index up to date meanwhile, so whatever a step has passed stays right.
 */
public final class IndexSteps implements Duty {
    // These values decide the replicated state, so no release may change them.
    static final int ROWS = 1_000;
    private static final int BYTES = 1 << 20;
    private static final long RETRY_NANOS = 5_000_000_000L;

    private final StoredIndex<?, ?> index;

    public IndexSteps(StoredIndex<?, ?> index) {
        this.index = index;
    }

    /** Where the next step begins. */
    private IndexProgress position() {
        IndexProgress stored = index.progress();
        if (stored != null && index.isOfThisVersion(stored)) {
            return stored;
        }
        boolean intact = stored != null && index.isIntact(stored);
        return IndexProgress.at(Phase.CLEARING, Objects.requireNonNullElse(index.version(), ""), Bytes.EMPTY, intact);
    }

    @Override
    public long nextDeadline() {
        IndexProgress position = position();
        return position.phase() == Phase.COMPLETE ? Long.MAX_VALUE : position.retryNanos();
    }

    @Override
    public List<Bytes> due(Expiry now, int most) {
        return List.of(Bytes.EMPTY);
    }

    @Override
    public String name() {
        return index.shortName();
    }

    @Override
    public String describe(Bytes unused) {
        return "a step of " + index.name();
    }

    @Override
    public int run(Bytes unused, Expiry now, int budget) {
        // The rows stay the same, so no listener has to read them again.
        EngineCall.of(now).hide();
        IndexProgress position = position();
        int cost = 0;
        if (position.phase() == Phase.CLEARING) {
            Step step = new Step(position, now, budget);
            position = step.clear();
            cost = step.cost();
        }
        if (position.phase() == Phase.FILLING) {
            Step step = new Step(position, now, budget - cost);
            position = step.fill();
            cost += step.cost();
        }
        Invariant.check(position.phase() != Phase.DROPPING, "a step works on an index that is being dropped");
        Invariant.check(
                position.phase() == Phase.FILLING || position.obstacle() == Obstacle.NONE,
                "only the filling stops at a row");
        index.store(position);
        return cost;
    }

    private final class Step {
        private final IndexProgress from;
        private final Expiry now;
        private final int budget;
        private boolean intact;
        private int rows;
        private long bytes;
        /** Null while the step goes on. */
        private @Nullable IndexProgress end;

        Step(IndexProgress from, Expiry now, int budget) {
            this.budget = budget;
            this.from = from;
            this.now = now;
            this.intact = from.intact();
        }

        private boolean continuesWith(Bytes key) {
            if (rows >= ROWS || bytes > BYTES || cost() >= budget) {
                end = at(from.phase(), key);
            } else {
                rows++;
            }
            return end == null;
        }

        int cost() {
            return (int) Math.max(rows, bytes >> 10);
        }

        private IndexProgress at(Phase phase, Bytes next) {
            return IndexProgress.at(phase, from.version(), next, intact);
        }

        IndexProgress clear() {
            index.entries.scan(KeyRange.all().from(from.next()), (entry, row) -> {
                if (continuesWith(entry)) {
                    Bytes stored = index.map.state.get(row);
                    bytes += entry.length() + (stored == null ? 0 : stored.length());
                    if (stored == null || !entry.equals(index.entryOrNull(row, stored, new MapIndexes.Decoded()))) {
                        index.entries.remove(entry);
                        intact = false;
                    }
                }
                return end == null;
            });
            return end == null ? at(Phase.FILLING, Bytes.EMPTY) : end;
        }

        IndexProgress fill() {
            Invariant.check(from.phase() == Phase.FILLING, "an index is filled before its stale entries are removed");
            index.map.state.scan(KeyRange.all().from(from.next()), (row, stored) -> {
                if (continuesWith(row)) {
                    bytes += row.length() + stored.length();
                    Obstacle obstacle = add(row, stored);
                    if (obstacle != Obstacle.NONE) {
                        end = at(Phase.FILLING, row).failedAt(row, obstacle, now.clusterNanos() + RETRY_NANOS);
                    }
                }
                return end == null;
            });
            return end == null ? at(Phase.COMPLETE, Bytes.EMPTY) : end;
        }

        private Obstacle add(Bytes row, Bytes stored) {
            Bytes entry;
            try {
                entry = index.entryFor(row, stored, new MapIndexes.Decoded());
            } catch (Throwable e) {
                Thrown.rethrowIfLocal(e);
                return Obstacle.EXCEPTION;
            }
            if (entry == null || row.equals(index.entries.get(entry))) {
                return Obstacle.NONE;
            } else if (index.rivalFor(entry, row) != null) {
                return Obstacle.DUPLICATE;
            } else if (EngineCall.of(now).isFull()) {
                return Obstacle.STATE_FULL;
            }
            index.entries.put(entry, row);
            intact = false;
            return Obstacle.NONE;
        }
    }

    @Override
    public boolean hasCallbacks() {
        return false;
    }

    @Override
    public void report(BiConsumer<String, Long> gauges, BiConsumer<String, String> warnings) {
        IndexProgress position = position();
        gauges.accept("index." + index.shortName() + ".complete", position.phase() == Phase.COMPLETE ? 1L : 0L);
        if (position.obstacle() != Obstacle.NONE) {
            warnings.accept(
                    Condition.INDEX_FAILED,
                    index.name() + " stops at the row " + index.map.describe(position.failedRow()) + ": "
                            + cause(position));
        }
    }

    /** The state holds no text of an exception, because that may differ between members. So the row is tried again. */
    private String cause(IndexProgress position) {
        String cure = ". Change or remove the row, or deploy a version that mends the index";
        if (position.obstacle() == Obstacle.STATE_FULL) {
            return "the state is full. Delete data, or raise limits.state-bytes";
        }
        Bytes row = position.failedRow();
        Bytes stored = index.map.state.get(row);
        try {
            Bytes entry = stored == null ? null : index.entryFor(row, stored, new MapIndexes.Decoded());
            Bytes rival = entry == null ? null : index.rivalFor(entry, row);
            return rival == null
                    ? "it continues in a moment"
                    : "the row " + index.map.describe(rival) + " has the same key" + cure;
        } catch (Throwable e) {
            Thrown.rethrowIfLocal(e);
            return Thrown.describe(e) + cure;
        }
    }
}
