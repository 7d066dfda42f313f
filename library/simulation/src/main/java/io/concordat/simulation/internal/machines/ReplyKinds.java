package io.concordat.simulation.internal.machines;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How often each kind of request has got each kind of reply. It shows a run in which nothing ever succeeded. */
public final class ReplyKinds {
    private final SortedMap<String, SortedMap<String, Long>> counts = new TreeMap<>();

    void count(@Nullable Object request, @Nullable Object reply) {
        counts.computeIfAbsent(kindOf(request), kind -> new TreeMap<>()).merge(kindOf(reply), 1L, Long::sum);
    }

    public void add(Map<String, SortedMap<String, Long>> more) {
        more.forEach((request, replies) -> replies.forEach((reply, times) ->
                counts.computeIfAbsent(request, kind -> new TreeMap<>()).merge(reply, times, Long::sum)));
    }

    /** A copy. */
    public SortedMap<String, SortedMap<String, Long>> byRequest() {
        ReplyKinds copy = new ReplyKinds();
        copy.add(counts);
        return copy.counts;
    }

    private static String kindOf(@Nullable Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.map(ReplyKinds::kindOf).orElse("empty");
        } else if (value instanceof Collection<?> all) {
            return all.isEmpty() ? "empty" : "some";
        } else if (value instanceof Map<?, ?> map) {
            return kindOf(map.keySet());
        } else if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        return value == null || value instanceof Boolean
                ? String.valueOf(value)
                : value.getClass().getSimpleName();
    }
}
