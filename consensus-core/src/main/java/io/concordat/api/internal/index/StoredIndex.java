package io.concordat.api.internal.index;

import io.concordat.api.Condition;
import io.concordat.api.DuplicateKeyException;
import io.concordat.api.IndexUnavailableException;
import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.api.internal.KeyFunctionCall;
import io.concordat.api.internal.Keys;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.index.IndexProgress.Phase;
import io.concordat.api.internal.rows.MapRows;
import io.concordat.api.internal.rows.RowSource;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.runtime.internal.Invariant;
import io.concordat.text.internal.Thrown;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entries of one index: how a write to the map changes them, and whether they may be read. */
public final class StoredIndex<I, V> implements RowSource<I, V> {
    final MapRows<?, V> map;
    final KeyedState entries;
    private final Definition<I, V> definition;
    private final KeyedState progress;
    private final Bytes id;
    private final @Nullable Supplier<String> machineVersion;
    private final boolean isPrepared;

    private @Nullable ComputedEntries computed;
    private @Nullable String version;
    private List<String> unchangedFrom = List.of();

    public record Definition<I, V>(String name, KeyCodec<I> keys, Function<V, @Nullable I> keyOf, boolean unique) {}

    public StoredIndex(MapRows<?, V> map, Definition<I, V> definition, IndexScopes scopes, @Nullable OpenCall opening) {
        if (!definition.keys.isPrefixFree()) {
            throw new IllegalArgumentException(
                    "the index '" + definition.name + "' needs keys of which none begins with"
                            + " another: use RecordKeyCodec or KeyCodec.LONG, or override isPrefixFree()");
        }
        this.map = map;
        this.definition = definition;
        this.machineVersion = opening == null ? null : opening.version();
        this.isPrepared = opening != null && opening.schema().revision() >= Revisions.PREPARED_UPGRADES;
        this.id = IndexScopes.id(map.name, definition.name);
        this.progress = scopes.progress();
        this.entries =
                WatchedState.withName(scopes.entries(id), "index", shortName().intern());
        scopes.declare(id);
        if (opening != null) {
            opening.schema()
                    .add(new Schema.IndexKeys(
                            shortName(), entries, definition.keys, definition.unique, map.keys(), opening.version()));
        }
    }

    String shortName() {
        return map.name + "." + definition.name;
    }

    @Override
    public String name() {
        return "the index '" + definition.name + "' of the map '" + map.name + "'";
    }

    @Override
    public KeyCodec<I> keys() {
        return definition.keys;
    }

    @Override
    public KeyedState state() {
        return map.state;
    }

    @Override
    public KeyRange rangeOf(Bytes key) {
        return KeyRange.prefix(key);
    }

    @Override
    public View entries() {
        IndexProgress now = progress();
        if (isComputed(now)) {
            computed = computed == null ? new ComputedEntries(this) : computed.refreshed();
            return computed;
        }
        computed = null;
        if (!isReadable(now)) {
            throw new IndexUnavailableException(name()
                    + (now == null || now.obstacle() == IndexProgress.Obstacle.NONE
                            ? " is being built or verified; try again in a moment"
                            : " cannot be built; the warning " + Condition.INDEX_FAILED
                                    + " of the members names the row"));
        }
        return entries;
    }

    /** Whether the engine has yet to complete the stored entries, which it does before the first command. */
    private boolean isComputed(@Nullable IndexProgress stored) {
        return isPrepared && (stored == null || !isOfThisVersion(stored));
    }

    boolean isUnique() {
        return definition.unique;
    }

    @Override
    public Map.Entry<Bytes, Bytes> rowOf(Bytes key, Bytes row, View rows) {
        Bytes stored = rows.get(row);
        if (stored == null) {
            throw new IllegalStateException(name() + " has an entry for the missing row " + map.describeToMachine(row)
                    + ". Write to a map only through the objects that open() has made");
        }
        return Map.entry(row, stored);
    }

    @Override
    public V decode(Bytes row, Bytes stored) {
        return map.decode(row, stored);
    }

    @Override
    public int lengthOf(V value) {
        return map.lengthOf(value);
    }

    public void declareUnchanged(List<String> versions) {
        unchangedFrom = isPrepared ? List.of() : versions;
    }

    /** Whether all entries are right, as far as the steps and the machine's declaration tell. */
    boolean isIntact(IndexProgress stored) {
        return (stored.phase() == Phase.COMPLETE || stored.intact())
                && (isOfThisVersion(stored) || unchangedFrom.contains(stored.version()));
    }

    /** Null before the engine has begun with this index. */
    @Nullable
    IndexProgress progress() {
        Bytes stored = progress.get(id);
        return stored == null ? null : IndexProgress.decode(stored);
    }

    void store(IndexProgress next) {
        computed = null;
        progress.put(id, next.encode());
    }

    /** Null where no engine runs the machine, as on a frozen view. Any version's index counts there. */
    @Nullable
    String version() {
        if (version == null && machineVersion != null) {
            version = machineVersion.get();
        }
        return version;
    }

    boolean isOfThisVersion(IndexProgress stored) {
        String version = version();
        return stored.phase() != Phase.DROPPING && (version == null || version.equals(stored.version()));
    }

    public boolean isReady() {
        IndexProgress now = progress();
        return isComputed(now) || isReadable(now);
    }

    private boolean isReadable(@Nullable IndexProgress now) {
        if (now == null) {
            return map.state.first(KeyRange.all()) == null;
        }
        return isIntact(now);
    }

    /** The key of the entry for a row; null if it has none. The function sees the value as it is read back. */
    @Nullable
    Bytes entryFor(Bytes row, Bytes stored, MapIndexes.Decoded decoded) {
        V value = decoded.by(map, row, stored);
        KeyFunctionCall call = new KeyFunctionCall(this::name, !OpenCall.isBefore(Revisions.EXACT_INDEXES, map.state));
        Bytes encoded = call.<@Nullable Bytes>run(() -> {
            I key = definition.keyOf.apply(value);
            return key == null ? null : Keys.encode(definition.keys, key, map.state);
        });
        if (call.hasUsedState()) {
            WatchedState.report(map.state, new Mistake(call.mistake(), Mistake.Kind.STATE_IN_KEY));
        }
        return encoded == null || definition.unique ? encoded : Bytes.concat(encoded, row);
    }

    private @Nullable Bytes presentEntryFor(Bytes row) {
        Bytes stored = map.state.get(row);
        return stored == null ? null : entryOrNull(row, stored, new MapIndexes.Decoded());
    }

    /** As {@link #entryFor}, but null if that throws. */
    @Nullable
    Bytes entryOrNull(Bytes row, Bytes stored, MapIndexes.Decoded decoded) {
        try {
            return entryFor(row, stored, decoded);
        } catch (Throwable e) {
            Thrown.rethrowIfLocal(e);
            // No step can have made an entry for it, and the row must stay removable.
            return null;
        }
    }

    /** The other row that has {@code entry} by right; null if there is none. */
    @Nullable
    Bytes rivalFor(Bytes entry, Bytes row) {
        Bytes holder = definition.unique ? entries.get(entry) : null;
        return holder == null || holder.equals(row) || !entry.equals(presentEntryFor(holder)) ? null : holder;
    }

    DuplicateKeyException duplicate(Bytes row, Bytes rival) {
        return new DuplicateKeyException(name() + " is unique, but the row " + map.describeToMachine(row)
                + " has the key of the row " + map.describeToMachine(rival));
    }

    /**
     * What a change of a row changes here. It writes nothing itself, so that the map stays whole if it throws.
     *
     * @param exact whether the rules of {@link Revisions#EXACT_INDEXES} apply
     */
    List<RowWrite.Edit> edits(MapIndexes.RowChange change, boolean exact) {
        Invariant.check(change.before() != null || change.after() != null, "an index follows a row that never was");
        Bytes row = change.row();
        Bytes before = null;
        boolean isKnown = true;
        try {
            before = change.before() == null ? null : entryFor(row, change.before(), change.decodedBefore());
        } catch (Throwable e) {
            // The row must stay removable.
            Thrown.rethrowIfLocal(e);
            isKnown = false;
        }
        Bytes after = change.after() == null ? null : entryFor(row, change.after(), change.decodedAfter());
        OpenCall opening = OpenCall.current();
        // A duplicate that is dropped with the other writes of open must not keep a member from starting.
        boolean isDropped = exact && opening != null && opening.schema().host().dropsWrites();
        // While the index is incomplete, the steps find a rival that has no entry yet.
        Bytes rival = after == null || after.equals(before) || isDropped ? null : rivalFor(after, row);
        if (rival != null) {
            throw duplicate(row, rival);
        }
        if (computed != null) {
            computed.mayChange(row, change.before());
        }
        if (isKnown && Objects.equals(before, after)) {
            return List.of();
        }
        List<RowWrite.Edit> edits = new ArrayList<>(2);
        if (before != null && row.equals(entries.get(before))) {
            edits.add(new RowWrite.Edit(entries, before, row, null));
        } else if ((before != null || !isKnown) && exact && opening == null && isReadable(progress())) {
            strayEntriesOf(row, after).forEach(stray -> edits.add(new RowWrite.Edit(entries, stray, row, null)));
        }
        if (after != null) {
            // The entry of a plain index ends with its row, so it can exist only as this row's present one.
            Bytes holder = definition.unique || !isKnown ? entries.get(after) : null;
            edits.add(new RowWrite.Edit(entries, after, holder, row));
        }
        return edits;
    }

    /**
     * The function no longer gives the key under which a complete index has this row, as when it has read the state
     * under an earlier engine revision. Only a search finds that entry.
     */
    private List<Bytes> strayEntriesOf(Bytes row, @Nullable Bytes kept) {
        List<Bytes> found = new ArrayList<>();
        entries.scan(KeyRange.all(), (entry, holder) -> !holder.equals(row) || entry.equals(kept) || found.add(entry));
        return found;
    }
}
