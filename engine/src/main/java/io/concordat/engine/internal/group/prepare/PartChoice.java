package io.concordat.engine.internal.group.prepare;

import io.concordat.api.internal.DeclaredIndex;
import io.concordat.api.internal.PartValues;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.StoredValues;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.MachineParts;
import io.concordat.engine.internal.execution.OpenedCopy;
import io.concordat.engine.internal.execution.schema.MachineSchema;
import io.concordat.engine.internal.state.store.StoreContent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Chooses what the upgrade of one group has to check, by what the running version has. Not thread-safe. */
final class PartChoice {
    private final @Nullable MachineSchema running;
    private final Map<String, List<?>> runningFormats;
    private final boolean skipsUnchanged;
    private final ValuesCheck.Samples samples = new ValuesCheck.Samples();

    private final Bytes salt;
    private final Map<String, IndexComparison.Balance> balances = new TreeMap<>();
    /** The indexes that differ from their rows, or did so in some round. Only a build keeps their edits current. */
    private final Set<String> differing = new TreeSet<>();

    private int lastNumber;

    /** By their ids, the numbers of the indexes that are prepared, in the {@link EntryEdits}. */
    final Map<String, Integer> numbers = new TreeMap<>();
    // The names of the indexes that are skipped, and of those of the running version that are not.
    final Set<String> trusted = new TreeSet<>();
    final Set<String> distrusted = new TreeSet<>();

    PartChoice(
            @Nullable MachineSchema running, Map<String, List<?>> runningFormats, boolean skipsUnchanged, Bytes salt) {
        this.salt = salt;
        this.running = running;
        this.runningFormats = runningFormats;
        this.skipsUnchanged = skipsUnchanged;
    }

    /** Throws {@link IllegalArgumentException} if the schemas alone refuse the new version. */
    void compareSchemas(OpenedCopy next) {
        if (running != null && next.described() != null) {
            next.described().admitAfter(running);
        }
    }

    /** Within a call of {@code next}. Throws {@link UnfitData}. */
    Map<String, Check> checks(OpenedCopy next, long clusterNanos, EntryEdits edits) {
        Map<String, Check> checks = new LinkedHashMap<>();
        next.parts().values().forEach((id, part) -> {
            StoredValues values = part.values();
            if (!isConverted(next, part) && !(skipsUnchanged && isUnchanged(id, values.format()))) {
                ValuesCheck check = new ValuesCheck(withReaders(id, next, part), clusterNanos, samples);
                check.readSampleAgain();
                checks.put(id, check);
            }
        });
        Set<String> prepared = new TreeSet<>();
        int longestEntry = next.calls().store() == null ? Integer.MAX_VALUE : StoreContent.MAX_BYTES - 1_024;
        next.parts().indexes().forEach((id, driven) -> {
            DeclaredIndex index = driven.index();
            DeclaredIndex.Standing standing = index.standing();
            boolean inherited = standing == DeclaredIndex.Standing.INHERITED;
            boolean unchanged = inherited && isUnchanged(id, index.format());
            if (inherited) {
                (skipsUnchanged && unchanged ? trusted : distrusted).add(index.shortName());
            }
            if (standing == DeclaredIndex.Standing.UNBEGUN || (inherited && !(skipsUnchanged && unchanged))) {
                int number = numbers.computeIfAbsent(id, same -> lastNumber++);
                if (!inherited || !isUnchanged(MachineParts.entriesOf(id), index.formatOfEntries())) {
                    differing.add(id);
                }
                boolean compares = !differing.contains(id);
                for (boolean ofRows : List.of(true, false)) {
                    IndexSide side = new IndexSide(index, ofRows, longestEntry);
                    Check check = compares
                            ? new IndexComparison(
                                    side, balances.computeIfAbsent(id, same -> new IndexComparison.Balance(salt)))
                            : new IndexCheck(side, edits, number);
                    checks.put((compares ? "sum of " : "") + (ofRows ? "rows of " : "entries of ") + id, check);
                }
                prepared.add(id);
            }
        });
        // What open creates may depend on the state. An index that comes back has missed changes.
        numbers.keySet().retainAll(prepared);
        balances.keySet().removeIf(id -> !checks.containsKey("sum of rows of " + id));
        return checks;
    }

    /** All scans have ended. Returns whether an index differs from its rows, so that further checks are needed. */
    boolean findsDifferences() {
        return differing.addAll(balances.keySet().stream()
                .filter(id -> !Objects.requireNonNull(balances.get(id)).isEven())
                .toList());
    }

    /** The scans begin again. */
    void reset() {
        balances.values().forEach(IndexComparison.Balance::clear);
    }

    /**
     * The codec with which a version has created a map last must read it, and not one that it has inherited. Only a
     * conversion that an earlier version has declared can have left rows that are older than the running format.
     */
    private StoredValues withReaders(String id, OpenedCopy next, PartValues part) {
        StoredValues values = part.values();
        Schema.Part declared = part.part();
        if (declared == null) {
            return values;
        }
        boolean hasOlderRows = next.described() == null || next.described().converts(null, declared);
        List<?> running = runningFormats.getOrDefault(id, List.of());
        List<StoredValues.Format> readers = new ArrayList<>(values.formats().subList(0, 1));
        values.formats().stream()
                .skip(1)
                .filter(format -> hasOlderRows
                        && (running.isEmpty()
                                || !running.get(0).equals(StoredValues.formatOf(format.keys(), format.values()))))
                .forEach(readers::add);
        return new StoredValues(values.kind(), values.name(), values.entries(), readers, values.layout());
    }

    /** The number of values that later rounds read again. */
    int samples() {
        return samples.size();
    }

    private boolean isUnchanged(String id, @Nullable List<?> format) {
        return format != null && format.equals(runningFormats.get(id));
    }

    private boolean isConverted(OpenedCopy next, PartValues values) {
        Schema.Part part = values.part();
        return part != null && next.described() != null && next.described().converts(running, part);
    }
}
