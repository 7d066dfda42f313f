package io.concordat.api.internal.index;

import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.PartScope;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.WholeText;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The indexes of the maps in one scope of the state. As a duty, it frees the room of those that the machine no longer
 * has.
 *
 * <pre>
 * 128 'j' "#index" id             the {@link IndexProgress}
 * 128 'i' id key [key of the row] the key of the row; a unique index has no row in its key
 * </pre>
 *
 * An id is the map's name and the index's name, each after its length in one byte.
 */
public final class IndexScopes implements Duty {
    private final KeyedState state;
    private final Schema schema;
    /** Whether the engine knows where this scope lies. A program's wrapper may hide that two scopes are the same. */
    private final boolean isPlaced;

    private final Set<Bytes> declaredHere;

    /** The ids of the indexes in one scope, whichever objects stand for it. */
    private record Declared(Set<Bytes> ids) {}

    public IndexScopes(KeyedState state, Schema schema) {
        this.state = state;
        this.schema = schema;
        KeyedState progress = progressIn(state);
        this.isPlaced = progress instanceof WatchedState;
        this.declaredHere = isPlaced
                ? schema.shared(Declared.class, progress, () -> new Declared(new TreeSet<>())).ids
                : schema.indexIds().wrapped();
    }

    static Bytes id(String map, String index) {
        Bytes name = WholeText.utf8(index);
        if (name.isEmpty() || name.length() > 127) {
            throw new IllegalArgumentException("the name of an index has 1 to 127 bytes, not '" + index + "'");
        }
        Bytes ofMap = Bytes.utf8(map);
        return new ByteWriter(32)
                .u8(ofMap.length())
                .raw(ofMap)
                .u8(name.length())
                .raw(name)
                .toBytes();
    }

    void declare(Bytes id) {
        schema.indexIds().all().add(id);
        declaredHere.add(id);
    }

    private boolean isDeclared(Bytes id) {
        boolean hasScope = isPlaced && schema.revision() >= Revisions.EXACT_INDEXES;
        return hasScope
                ? declaredHere.contains(id) || schema.indexIds().wrapped().contains(id)
                : schema.indexIds().all().contains(id);
    }

    /** Whether the engine has begun with any index of that map in this scope. */
    public static boolean hasIndexOf(KeyedState state, String map) {
        Bytes name = Bytes.utf8(map);
        Bytes ids = new ByteWriter(32).u8(name.length()).raw(name).toBytes();
        return progressIn(state).first(KeyRange.prefix(ids)) != null;
    }

    KeyedState progress() {
        return progressIn(state);
    }

    /** By id. The word keeps it apart from whatever a program has stored under raw keys. */
    private static KeyedState progressIn(KeyedState state) {
        return PartScope.INDEX_PROGRESS.in(state).scoped(Bytes.utf8("#index"));
    }

    KeyedState entries(Bytes id) {
        return PartScope.INDEX_ENTRIES.in(state).scoped(id);
    }

    private List<Bytes> dropped() {
        List<Bytes> found = new ArrayList<>();
        progress().scan(KeyRange.all(), (id, stored) -> isDeclared(id) || found.add(id));
        return found;
    }

    @Override
    public long nextDeadline() {
        return dropped().isEmpty() ? Long.MAX_VALUE : 0;
    }

    @Override
    public String name() {
        return "(dropped)";
    }

    @Override
    public String describe(Bytes id) {
        return "the removal of a dropped index";
    }

    @Override
    public List<Bytes> due(Expiry now, int most) {
        return dropped();
    }

    @Override
    public int run(Bytes id, Expiry now, int budget) {
        Invariant.check(!isDeclared(id), "the entries of an index in use are removed");
        EngineCall.of(now).hide();
        KeyedState entries = entries(id);
        int[] removed = {0};
        entries.scan(KeyRange.all().limit(Math.min(IndexSteps.ROWS, budget)), (key, row) -> {
            removed[0]++;
            return entries.remove(key);
        });
        if (entries.first(KeyRange.all()) == null) {
            progress().remove(id);
        } else {
            // A later version with this index must not take the rest for complete.
            progress()
                    .put(
                            id,
                            IndexProgress.at(IndexProgress.Phase.DROPPING, "", Bytes.EMPTY, false)
                                    .encode());
        }
        return removed[0];
    }

    @Override
    public boolean hasCallbacks() {
        return false;
    }

    @Override
    public void report(BiConsumer<String, Long> gauges, BiConsumer<String, String> warnings) {}
}
