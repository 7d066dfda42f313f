package io.concordat.node.internal.member;

import com.sun.management.OperatingSystemMXBean;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.net.NettyTransport;
import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.LongSupplier;

/** What the status reports of the process around a node. */
record ProcessFacts(boolean tls, LastingParts parts, LongSupplier spareHeap, NodeUsage usage)
        implements HostSetup.NodeFacts {
    @Override
    public Optional<CertificateStatus> certificates() {
        return parts.transport() instanceof NettyTransport network
                ? network.certificateWatch().status()
                : Optional.empty();
    }

    @Override
    public double cpuSeconds() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuTime() / 1e9
                : 0;
    }

    @Override
    public boolean sync() {
        return parts.own().flag("log.sync", true);
    }

    @Override
    public SortedMap<String, Long> wire() {
        return parts.refusals().get();
    }

    @Override
    public long spareHeapBytes() {
        return spareHeap.getAsLong();
    }

    @Override
    public int queriesAtOnce() {
        return (int) parts.own().number("readers.queries", MOST_QUERIES, 1, MOST_QUERIES);
    }

    @Override
    public void failed(String reason) {
        parts.failed().accept(reason);
    }
}
