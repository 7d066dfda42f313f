package io.concordat.node.internal.meters;

import static io.concordat.text.internal.ControlCharacters.escape;

import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;

/** The meters of a {@link NodeUsage} in one registry. Not thread-safe. */
final class UsageMeters {
    private final NodeUsage usage;
    private final MeterRegistry registry;
    private final Tags ofNode;
    private final CallMeters calls;
    private final Map<MapSeries, Meter> maps = new HashMap<>();
    private volatile Map<MapSeries, Long> sizes = Map.of();

    private record MapSeries(String machine, String map, boolean onDisk) {}

    UsageMeters(NodeUsage usage, MeterRegistry registry, Tags ofNode) {
        this.usage = usage;
        this.registry = registry;
        this.ofNode = ofNode;
        this.calls = new CallMeters(registry);
    }

    /** The caller removes this meter with its group. */
    Meter registerExecuting(int group, Tags tags) {
        return FunctionCounter.builder("concordat.executing.seconds", usage, from -> from.executingNanos(group) / 1e9)
                .description("work of the state machine's thread, with queries; at a rate of 1 it is saturated")
                .tags(tags)
                .register(registry);
    }

    void refresh() {
        usage.calls.byKind().forEach((kind, row) -> {
            if (!calls.has(row)) {
                Tags tags = ofNode.and("machine", kind.machine(), "method", kind.method());
                calls.add(
                        "concordat.calls",
                        tags.and("request", escape(kind.request()), "reply", escape(kind.reply())),
                        row);
            }
        });
        usage.calls.byClient().forEach((client, row) -> {
            if (!calls.has(row)) {
                calls.add("concordat.calls.by.client", ofNode.and("client", client), row);
            }
        });
        calls.replaceTimersInStatsd();
        refreshMaps();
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
                .tags(ofNode.and("machine", series.machine, "map", escape(series.map)))
                .register(registry);
    }

    void remove() {
        calls.remove();
        maps.values().forEach(registry::remove);
    }
}
