package io.concordat.node.internal.meters;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.execution.usage.CallTotals;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallMetersTest {
    private static class StatsdMeterRegistry extends SimpleMeterRegistry {}

    private final MeterRegistry statsd = new StatsdMeterRegistry() {};

    @Test
    void statsdGetsCountersInPlaceOfATimer() {
        CallMeters calls = new CallMeters(statsd);

        calls.add("calls", Tags.of("app", "shop"), new CallTotals());
        calls.replaceTimersInStatsd();

        assertThat(metersOf(statsd)).containsOnly("COUNTER calls.count shop", "COUNTER calls.millis shop");
        calls.remove();
        assertThat(metersOf(statsd)).isEmpty();
    }

    @Test
    void anotherRegistryKeepsItsTimerWhenStatsdIsAddedBesideIt() {
        MeterRegistry other = new SimpleMeterRegistry();
        CompositeMeterRegistry both = new CompositeMeterRegistry().add(other);
        both.config().commonTags("app", "shop");
        statsd.config().commonTags("host", "a");
        CallMeters calls = new CallMeters(both);
        calls.add("calls", Tags.empty(), new CallTotals());

        both.add(new CompositeMeterRegistry().add(statsd));
        calls.replaceTimersInStatsd();

        assertThat(metersOf(other)).containsOnly("TIMER calls shop");
        assertThat(metersOf(statsd)).containsOnly("COUNTER calls.count shop", "COUNTER calls.millis shop");
        calls.remove();
        assertThat(List.of(metersOf(statsd), metersOf(other))).allMatch(List::isEmpty);
    }

    private static List<String> metersOf(MeterRegistry registry) {
        return registry.getMeters().stream()
                .map(meter -> meter.getId().getType() + " " + meter.getId().getName() + " "
                        + meter.getId().getTag("app"))
                .toList();
    }
}
