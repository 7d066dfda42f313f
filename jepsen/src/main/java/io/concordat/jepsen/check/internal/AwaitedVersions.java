package io.concordat.jepsen.check.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.MicroOperation;
import io.concordat.jepsen.model.internal.PersistentMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A model for the search of one history of registers in which every value is written once. It stores a version only
 * while reads of it are still to come, and allows no write over it until then. So a wrong step fails at once, and
 * orders that differ only in values that nobody reads lead to the same state. Reads of a transaction's own writes must
 * have been checked before.
 */
public final class AwaitedVersions implements Model<PersistentMap<AwaitedVersions.Awaited>> {
    /** The value of a key, and how many reads of it are still to come. */
    public record Awaited(Object value, int reads) {}

    private record Version(Object key, Object value) {}

    /** What a transaction needs from others, and what it leaves for them. */
    private record Footprint(List<Version> reads, Map<Object, Object> writes) {}

    private final Map<Integer, Footprint> footprints = new HashMap<>();
    private final Map<Version, Integer> reads = new HashMap<>();
    private final Object unwritten;

    public AwaitedVersions(List<Operation> transactions, Object unwritten) {
        this.unwritten = unwritten;
        for (Operation transaction : transactions) {
            Set<Version> found = new HashSet<>();
            Map<Object, Object> writes = new LinkedHashMap<>();
            for (MicroOperation step : MicroOperation.of(transaction)) {
                if (!step.reads()) {
                    writes.put(step.key(), step.known());
                } else if (step.value() != null && !writes.containsKey(step.key())) {
                    found.add(new Version(step.key(), step.known()));
                }
            }
            found.forEach(version -> reads.merge(version, 1, Integer::sum));
            footprints.put(transaction.id(), new Footprint(new ArrayList<>(found), writes));
        }
    }

    @Override
    public PersistentMap<Awaited> initial() {
        PersistentMap<Awaited> state = PersistentMap.empty();
        for (Version version : reads.keySet()) {
            if (version.value.equals(unwritten)) {
                state = state.with(version.key, awaited(version));
            }
        }
        return state;
    }

    private @Nullable Awaited awaited(Version version) {
        Integer count = reads.get(version);
        return count == null ? null : new Awaited(version.value, count);
    }

    @Override
    public @Nullable PersistentMap<Awaited> step(PersistentMap<Awaited> state, Operation transaction) {
        Footprint footprint = footprint(transaction);
        PersistentMap<Awaited> next = state;
        for (Version version : footprint.reads) {
            Awaited stored = next.get(version.key);
            if (stored == null || !stored.value.equals(version.value)) {
                return null;
            }
            next = next.with(version.key, stored.reads == 1 ? null : new Awaited(stored.value, stored.reads - 1));
        }
        for (Map.Entry<Object, Object> write : footprint.writes.entrySet()) {
            if (next.get(write.getKey()) != null) {
                return null;
            }
            next = next.with(write.getKey(), awaited(new Version(write.getKey(), write.getValue())));
        }
        return next;
    }

    /**
     * A transaction whose writes nobody reads only removes obstacles. So it counts as a read: once it fits, the search
     * need not try it later.
     */
    @Override
    public boolean readOnly(Operation transaction) {
        return footprint(transaction).writes.entrySet().stream()
                .noneMatch(write -> reads.containsKey(new Version(write.getKey(), write.getValue())));
    }

    private Footprint footprint(Operation transaction) {
        Footprint footprint = footprints.get(transaction.id());
        if (footprint == null) {
            throw new IllegalArgumentException("not of this history: " + transaction.describe());
        }
        return footprint;
    }
}
