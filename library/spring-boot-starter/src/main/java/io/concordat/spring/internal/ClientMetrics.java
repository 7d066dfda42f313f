package io.concordat.spring.internal;

import io.concordat.client.MemberStatus;
import io.concordat.remote.ClusterStatus;
import io.concordat.remote.ConcordatClient;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The cluster as a client sees it. The members are asked when a gauge is read, at most once a second. */
final class ClientMetrics implements MeterBinder {
    static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConcordatClient client;
    private @Nullable ClusterStatus last;
    private long answeredNanos;

    ClientMetrics(ConcordatClient client) {
        this.client = client;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder("concordat.client.available", () -> status().available() ? 1 : 0)
                .description("1 while every group has a leader and a quorum of ready members")
                .register(registry);
        Gauge.builder("concordat.client.reachable", () -> status().members().stream()
                        .filter(MemberStatus::reachable)
                        .map(MemberStatus::node)
                        .distinct()
                        .count())
                .description("nodes that answer this client")
                .register(registry);
    }

    private synchronized ClusterStatus status() {
        if (last == null || System.nanoTime() - answeredNanos > FRESH_NANOS) {
            last = client.status(STATUS_TIMEOUT).join();
            answeredNanos = System.nanoTime();
        }
        return last;
    }
}
