package io.concordat.etcd.internal.watch;

import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.state.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the watchers of a key: those of single keys by the key, those of ranges in an interval tree. */
final class WatcherIndex {
    private static final Comparator<@Nullable Bytes> ENDS = Comparator.nullsLast(Comparator.naturalOrder());

    private final Map<Bytes, Set<Watcher>> ofKeys = new HashMap<>();
    private final TreeMap<KeyRange, Set<Watcher>> ofRanges =
            new TreeMap<>(Comparator.comparing(KeyRange::from).thenComparing((a, b) -> ENDS.compare(a.to(), b.to())));
    /** Built at the first search after the ranges have changed. */
    private @Nullable Interval root;

    /** {@code widest}: the range of this subtree that ends last. */
    private record Interval(
            KeyRange range,
            Set<Watcher> watchers,
            KeyRange widest,
            @Nullable Interval left,
            @Nullable Interval right) {}

    boolean isEmpty() {
        return ofKeys.isEmpty() && ofRanges.isEmpty();
    }

    void add(Watcher watcher) {
        if (watcher.range.isOneKey()) {
            ofKeys.computeIfAbsent(watcher.range.from(), key -> new LinkedHashSet<>(2))
                    .add(watcher);
        } else {
            root = ofRanges.containsKey(watcher.range) ? root : null;
            ofRanges.computeIfAbsent(watcher.range, key -> new LinkedHashSet<>(2))
                    .add(watcher);
        }
    }

    void remove(Watcher watcher) {
        if (watcher.range.isOneKey()) {
            remove(ofKeys, watcher.range.from(), watcher);
        } else if (remove(ofRanges, watcher.range, watcher)) {
            root = null;
        }
    }

    /** Returns whether it was the last one under its key. */
    private static <K> boolean remove(Map<K, Set<Watcher>> map, K key, Watcher watcher) {
        Set<Watcher> watchers = map.get(key);
        return watchers != null && watchers.remove(watcher) && watchers.isEmpty() && map.remove(key) != null;
    }

    void forEach(Bytes key, Consumer<Watcher> visitor) {
        ofKeys.getOrDefault(key, Set.of()).forEach(visitor);
        if (root == null && !ofRanges.isEmpty()) {
            root = build(new ArrayList<>(ofRanges.entrySet()));
        }
        search(root, key, visitor);
    }

    private static @Nullable Interval build(List<Map.Entry<KeyRange, Set<Watcher>>> sorted) {
        if (sorted.isEmpty()) {
            return null;
        }
        int middle = sorted.size() / 2;
        Interval left = build(sorted.subList(0, middle));
        Interval right = build(sorted.subList(middle + 1, sorted.size()));
        KeyRange range = sorted.get(middle).getKey();
        return new Interval(range, sorted.get(middle).getValue(), wider(wider(range, left), right), left, right);
    }

    private static KeyRange wider(KeyRange range, @Nullable Interval other) {
        return other != null && ENDS.compare(other.widest().to(), range.to()) > 0 ? other.widest() : range;
    }

    private static void search(@Nullable Interval at, Bytes key, Consumer<Watcher> visitor) {
        if (at == null || !at.widest().endsAfter(key)) {
            return;
        }
        search(at.left(), key, visitor);
        if (at.range().from().compareTo(key) <= 0) {
            if (at.range().endsAfter(key)) {
                at.watchers().forEach(visitor);
            }
            search(at.right(), key, visitor);
        }
    }
}
