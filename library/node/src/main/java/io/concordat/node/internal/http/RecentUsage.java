package io.concordat.node.internal.http;

import io.concordat.engine.internal.execution.usage.CallTotals;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.node.internal.json.Json;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The busiest calls and clients of about the last minute, and the largest maps. The node keeps that minute, so that a
 * page which is opened after an incident still shows it. Thread-safe.
 */
final class RecentUsage {
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int STEPS = 6;
    private static final int ROWS = 6;

    private final NodeUsage usage;
    private final Deque<Reading> readings = new ArrayDeque<>();

    private record Sum(long count, long nanos) {}

    private record Reading(long nanos, Map<CallTotals, Sum> sums) {
        Sum growthOf(CallTotals row) {
            Sum then = sums.getOrDefault(row, new Sum(0, 0));
            return new Sum(row.count() - then.count, row.nanos() - then.nanos);
        }
    }

    RecentUsage(NodeUsage usage, long nanos) {
        this.usage = usage;
        readings.add(read(nanos));
    }

    /** Call it every few seconds. */
    synchronized void sample(long nanos) {
        if (nanos - readings.getLast().nanos >= STEP_NANOS) {
            readings.addLast(read(nanos));
            if (readings.size() > STEPS) {
                readings.removeFirst();
            }
        }
    }

    private Reading read(long nanos) {
        Map<CallTotals, Sum> sums = new HashMap<>();
        Stream.concat(usage.calls.byKind().values().stream(), usage.calls.byClient().values().stream())
                .forEach(row -> sums.put(row, new Sum(row.count(), row.nanos())));
        return new Reading(nanos, sums);
    }

    synchronized Map<String, Object> toJson(long nanos) {
        Map<String, Object> json = Json.object("nanos", Math.max(1, nanos - readings.getFirst().nanos));
        json.put(
                "calls",
                busiest(
                        usage.calls.byKind(),
                        kind -> Json.object("machine", kind.machine(), "call", kind.call(), "reply", kind.reply())));
        json.put("clients", busiest(usage.calls.byClient(), name -> Json.object("client", name)));
        json.put("maps", Stream.concat(largestMaps(false), largestMaps(true)).toList());
        return json;
    }

    private <K> List<Map<String, Object>> busiest(Map<K, CallTotals> rows, Function<K, Map<String, Object>> names) {
        Reading oldest = readings.getFirst();
        return rows.entrySet().stream()
                .map(row -> Map.entry(row.getKey(), oldest.growthOf(row.getValue())))
                .filter(row -> row.getValue().count > 0)
                .sorted(Comparator.comparingLong(row -> -row.getValue().nanos))
                .limit(ROWS)
                .map(row -> {
                    Map<String, Object> json = names.apply(row.getKey());
                    json.put("count", row.getValue().count);
                    json.put("nanos", row.getValue().nanos);
                    return json;
                })
                .toList();
    }

    private Stream<Map<String, Object>> largestMaps(boolean onDisk) {
        return usage.maps().stream()
                .filter(map -> map.onDisk() == onDisk && map.size() > 0)
                .limit(ROWS / 2)
                .map(map -> Json.object(
                        "machine", map.machine(), "map", map.map(), onDisk ? "bytes" : "entries", map.size()));
    }
}
