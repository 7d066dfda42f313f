package io.concordat.node.internal.meters;

import io.concordat.engine.internal.usage.CallTotals;
import io.concordat.engine.internal.usage.NodeUsage;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The meters of a {@link NodeUsage} in one registry. Not thread-safe. */
final class UsageMeters {
    private final NodeUsage usage;
    private final MeterRegistry registry;
    private final Tags ofNode;
    private final Map<CallTotals, Meter> calls = new HashMap<>();
    private final Map<MapSeries, Meter> maps = new HashMap<>();
    private volatile Map<MapSeries, Long> sizes = Map.of();

    private record MapSeries(String machine, String map, boolean onDisk) {}

    UsageMeters(NodeUsage usage, MeterRegistry registry, Tags ofNode) {
        this.usage = usage;
        this.registry = registry;
        this.ofNode = ofNode;
    }

    /** The caller removes this meter with its group. */
    Meter registerExecuting(int group, Tags tags) {
        return FunctionCounter.builder("concordat.executing.seconds", usage, from -> from.executingNanos(group) / 1e9)
                .description("work of the state machine's thread, with queries; at a rate of 1 it is saturated")
                .tags(tags)
                .register(registry);
    }

    void refresh() {
        usage.calls
                .byKind()
                .forEach((kind, row) -> calls.computeIfAbsent(row, same -> {
                    Tags tags = ofNode.and("machine", kind.machine(), "method", kind.method());
                    return timer("concordat.calls", row, tags.and("request", kind.request(), "reply", kind.reply()));
                }));
        usage.calls
                .byClient()
                .forEach((client, row) -> calls.computeIfAbsent(
                        row, same -> timer("concordat.calls.by.client", row, ofNode.and("client", client))));
        refreshMaps();
    }

    private Meter timer(String name, CallTotals row, Tags tags) {
        return FunctionTimer.builder(name, row, CallTotals::count, CallTotals::nanos, TimeUnit.NANOSECONDS)
                .description("calls into state machines, without the pauses for garbage collection")
                .tags(tags)
                .register(registry);
    }

    private void refreshMaps() {
        Map<MapSeries, Long> present = new HashMap<>();
        usage.maps().forEach(map -> present.put(new MapSeries(map.machine(), map.map(), map.onDisk()), map.size()));
        sizes = present;
        maps.forEach((series, meter) -> {
            if (!present.containsKey(series)) {
                registry.remove(meter);
            }
        });
        maps.keySet().retainAll(present.keySet());
        present.keySet().forEach(series -> maps.computeIfAbsent(series, this::gauge));
    }

    private Meter gauge(MapSeries series) {
        String name = series.onDisk ? "concordat.map.disk.bytes" : "concordat.map.heap.entries";
        return Gauge.builder(name, () -> sizes.getOrDefault(series, 0L))
                .description("size of a map in all groups of a machine; on disk, an estimate of the compressed files")
                .tags(ofNode.and("machine", series.machine, "map", series.map))
                .register(registry);
    }

    void remove() {
        calls.values().forEach(registry::remove);
        maps.values().forEach(registry::remove);
    }
}
