package io.concordat.engine.internal.state.legacy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.FrozenState;
import io.concordat.engine.internal.state.MerkleState;
import java.util.SortedMap;
import java.util.TreeMap;

/** The use of each client key, as engine revisions before 6 have stored it. */
public final class FlatUses {
    public static final Bytes PREFIX = Bytes.wrap(new byte[] {0, 'u'});

    private FlatUses() {}

    /**
     * The present charges for the entries under {@code scope}, for which the keys were charged {@code flat}. The state
     * does not record who added an entry. So each key gets the least that it can be using, and whatever it could store
     * before still fits. The group itself, the empty key, is charged the rest.
     */
    public static SortedMap<Bytes, Long> converted(SortedMap<Bytes, Long> flat, MerkleState state, Bytes scope) {
        long[] saved = {0};
        state.scan(scope, Bytes.EMPTY, (key, value) -> {
            saved[0] += FrozenState.ENTRY_OVERHEAD - FrozenState.overheadOf(key, value);
            return true;
        });
        SortedMap<Bytes, Long> present = new TreeMap<>();
        flat.forEach((client, use) -> present.put(
                client, Math.max(use - saved[0], use / FrozenState.ENTRY_OVERHEAD * FrozenState.SMALL_ENTRY_OVERHEAD)));
        present.merge(Bytes.EMPTY, Math.max(0, sum(flat) - saved[0] - sum(present)), Long::sum);
        return present;
    }

    private static long sum(SortedMap<Bytes, Long> uses) {
        return uses.values().stream().mapToLong(Long::longValue).sum();
    }
}
