package io.concordat.node.internal.meters;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/** The registries that a node is bound to. Keeps their sets of meters current until the node stops. Thread-safe. */
public final class MeterBindings {
    private static final Logger LOG = Logs.of(MeterBindings.class);
    private static final long REFRESH_NANOS = 500_000_000;
    private static final int REFRESHES_PER_MAP_SIZES = 10;

    private final HostSetup setup;
    private final ReplicaHost host;
    private final NodeUsage usage;
    private final List<NodeGauge> gauges;
    private final Map<MeterRegistry, NodeMeters> bound = new LinkedHashMap<>();
    private boolean closed;
    private long refreshes;

    public MeterBindings(HostSetup setup, ReplicaHost host, NodeUsage usage, List<NodeGauge> gauges) {
        this.gauges = new ArrayList<>(gauges);
        this.gauges.add(new NodeGauge(
                "clock.offset.seconds",
                "how far the cluster's date is ahead of this node's clock",
                () -> host.clockOffsetMillis() / 1e3));
        this.setup = setup;
        this.host = host;
        this.usage = usage;
        host.onStop(this::close);
    }

    /** A second call with one registry does nothing: it would count each duration twice. */
    public synchronized void bind(MeterRegistry registry) {
        if (closed || bound.containsKey(registry)) {
            return;
        }
        bound.put(registry, new NodeMeters(setup, host, usage, registry, gauges));
        if (bound.size() == 1) {
            // Registering runs the program's meter filters, which must not delay a replica.
            refresh(setup.runtime().newLoop("metrics"));
        }
    }

    private synchronized void refresh(Loop loop) {
        if (closed) {
            return;
        }
        loop.schedule(REFRESH_NANOS, () -> refresh(loop));
        if (refreshes++ % REFRESHES_PER_MAP_SIZES == 0) {
            usage.measureMaps();
        }
        for (NodeMeters meters : bound.values()) {
            try {
                meters.refresh();
            } catch (RuntimeException e) {
                LOG.debug("A registry has refused a meter.", e);
            }
        }
    }

    private synchronized void close() {
        closed = true;
        bound.values().forEach(NodeMeters::remove);
        bound.clear();
    }
}
