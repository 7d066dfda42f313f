package io.concordat.node.internal.meters;

import io.concordat.engine.internal.execution.usage.CallTotals;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The timers of calls in one registry. StatsD gets two counters instead, because its registry sends a line for each
 * call that a timer has counted. Not thread-safe.
 */
final class CallMeters {
    private final MeterRegistry registry;
    private final Map<CallTotals, Meter> meters = new HashMap<>();
    private final List<Runnable> removals = new ArrayList<>();

    CallMeters(MeterRegistry registry) {
        this.registry = registry;
    }

    boolean has(CallTotals row) {
        return meters.containsKey(row);
    }

    void add(String name, Tags tags, CallTotals row) {
        meters.put(row, isStatsd(registry) ? counters(registry, name, tags, row) : timer(name, tags, row));
    }

    /** The other parts of a composite registry keep their timers. A program may add a part at any time. */
    void replaceTimersInStatsd() {
        parts(registry)
                .filter(CallMeters::isStatsd)
                .forEach(statsd -> meters.forEach((row, timer) -> {
                    Meter.Id id = timer.getId();
                    if (statsd.removeByPreFilterId(id) != null) {
                        counters(statsd, id.getName(), Tags.of(id.getTags()), row);
                    }
                }));
    }

    private static Stream<MeterRegistry> parts(MeterRegistry registry) {
        return registry instanceof CompositeMeterRegistry composite
                ? composite.getRegistries().stream().flatMap(part -> Stream.concat(Stream.of(part), parts(part)))
                : Stream.empty();
    }

    /** By name, because only the program has that library, perhaps in a relocated package. */
    private static boolean isStatsd(MeterRegistry registry) {
        return Stream.<Class<?>>iterate(registry.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> type.getSimpleName().equals("StatsdMeterRegistry"));
    }

    private Meter timer(String name, Tags tags, CallTotals row) {
        return added(
                registry,
                FunctionTimer.builder(name, row, CallTotals::count, CallTotals::nanos, TimeUnit.NANOSECONDS)
                        .description("calls into state machines, without the pauses for garbage collection")
                        .tags(tags)
                        .register(registry));
    }

    /** StatsD counts in whole numbers, for which seconds are too coarse. */
    private Meter counters(MeterRegistry statsd, String name, Tags tags, CallTotals row) {
        added(
                statsd,
                FunctionCounter.builder(name + ".millis", row, same -> same.nanos() / 1e6)
                        .tags(tags)
                        .register(statsd));
        return added(
                statsd,
                FunctionCounter.builder(name + ".count", row, CallTotals::count)
                        .tags(tags)
                        .register(statsd));
    }

    private Meter added(MeterRegistry to, Meter meter) {
        removals.add(() -> to.remove(meter));
        return meter;
    }

    void remove() {
        removals.forEach(Runnable::run);
    }
}
