package io.concordat.gateway.internal.serve;

import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import java.io.IOException;

/** What all connections of a gateway share. Thread-safe. */
final class GatewayParts {
    final GatewaySetup setup;
    final GatewayThreads threads;
    final TokenCallers callers;
    final TextPage openApi;
    final GatewayMetrics metrics = new GatewayMetrics();

    final SharedRoom memory;
    final SharedRoom longHeads = new SharedRoom(GatewayLimits.LONG_HEADS_BYTES);
    final SharedRoom connections;
    final SharedRoom streams;
    /** The maximum number of all connections, with or without a token. */
    final int mostSockets;

    volatile boolean stopping;

    GatewayParts(GatewaySetup setup, GatewayThreads threads) throws IOException {
        this.setup = setup;
        this.threads = threads;
        this.openApi = TextPage.json(OpenApiDocument.of(setup.machines()));
        this.callers = new TokenCallers(setup.tokens(), setup.timeout(), threads);
        // Sockets that are accepted before others are evicted need descriptors too.
        int descriptors = DescriptorBudget.ofProcess().capacity(Port.ETCD) / 8 * 7;
        int spare = Math.min(GatewayLimits.SPARE_CONNECTIONS, descriptors / 4);
        this.mostSockets = Math.min(setup.limits().connections() + spare, descriptors);
        this.connections = new SharedRoom(mostSockets - spare);
        this.memory = new SharedRoom(setup.limits().memoryBytes());
        this.streams = new SharedRoom(setup.limits().streams());
        metrics.gauge("connections", connections);
        metrics.gauge("streams", streams);
        metrics.gauge("buffered.bytes", memory);
    }
}
