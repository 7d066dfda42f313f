package io.concordat.node;

import io.concordat.api.Node;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/**
 * The metrics of a node for a program's own registry: {@code new NodeMetrics(node).bindTo(registry)}. Each has the tag
 * {@code group}. Nodes with {@code http.enabled} serve the same under {@code /metrics}.
 */
public final class NodeMetrics implements MeterBinder {
    /** {@code counter}: only grows until the node restarts. */
    private record Metric(String name, boolean counter, String help, ToDoubleFunction<StatusReply> value) {}

    private static final List<Metric> METRICS = List.of(
            gauge("leader", "1 at the member that leads", s -> s.getLeader() == s.getNode() ? 1 : 0),
            gauge("ready", "1 while the member has a leader and needs no recovery", s -> ready(s) ? 1 : 0),
            gauge("term", "Raft's term or PBFT's view; each change of leader or view raises it", StatusReply::getTerm),
            gauge("commit.index", "last batch known to be committed", StatusReply::getCommitIndex),
            gauge("applied.index", "last batch executed", StatusReply::getAppliedIndex),
            gauge(
                    "lag.batches",
                    "committed batches not yet executed",
                    s -> Math.max(0, s.getCommitIndex() - s.getAppliedIndex())),
            gauge("snapshot.index", "newest snapshot", StatusReply::getSnapshotIndex),
            gauge("pending.bytes", "requests of clients from arrival to answer", StatusReply::getPendingBytes),
            gauge("sync.seconds", "median of the last 1,000 synced writes", s -> s.getSyncMicrosP50() / 1e6),
            gauge("pause.seconds", "longest pause within a minute", s -> s.getLongestPauseMillis() / 1e3),
            counter("commands", "commands executed", StatusReply::getCommands),
            counter("batches", "batches executed", StatusReply::getBatches),
            counter("refused.busy", "requests answered with BUSY", StatusReply::getBusy),
            counter("refused.expired", "requests dropped because they had waited too long", StatusReply::getExpired),
            counter("byzantine.reports", "contradictory messages of members", StatusReply::getByzantineReports),
            counter("syncs", "synced writes of the node", StatusReply::getSyncs),
            counter("signatures", "signatures made by the node", StatusReply::getSignatures),
            counter("verifications", "signatures checked by the node", StatusReply::getVerifications));

    /** {@code nanos}: the sum of all durations since the start. */
    private record Timer(
            String name, String help, ToLongFunction<StatusReply> count, ToDoubleFunction<StatusReply> nanos) {}

    private static final List<Timer> TIMERS = List.of(
            new Timer(
                    "request",
                    "from admission to execution at the node that answered",
                    StatusReply::getRequests,
                    StatusReply::getRequestNanos),
            new Timer("apply", "executing one batch", StatusReply::getBatches, StatusReply::getApplyNanos));

    private final HostedNode source;

    /** Throws {@link IllegalArgumentException} for a node that this library did not make. */
    public NodeMetrics(Node node) {
        if (!(node instanceof HostedNode ours)) {
            throw new IllegalArgumentException("no metrics of " + node + ": this library did not create the node");
        }
        this.source = ours;
    }

    private static Metric gauge(String name, String help, ToDoubleFunction<StatusReply> value) {
        return new Metric(name, false, help, value);
    }

    private static Metric counter(String name, String help, ToDoubleFunction<StatusReply> value) {
        return new Metric(name, true, help, value);
    }

    private static StatusReply status(HostedNode from, String group) {
        return from.metrics().getOrDefault(group, StatusReply.getDefaultInstance());
    }

    static boolean ready(StatusReply status) {
        return status.getConditionsCount() == 0;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (Map.Entry<String, StatusReply> group : source.metrics().entrySet()) {
            String name = group.getKey();
            Tags tags = Tags.of(
                    "group", name, "node", Integer.toString(group.getValue().getNode()));
            for (Timer timer : TIMERS) {
                FunctionTimer.builder(
                                "concordat." + timer.name,
                                source,
                                from -> timer.count.applyAsLong(status(from, name)),
                                from -> timer.nanos.applyAsDouble(status(from, name)),
                                TimeUnit.NANOSECONDS)
                        .description(timer.help)
                        .tags(tags)
                        .register(registry);
            }
            for (String metricName : group.getValue().getMachineMap().keySet()) {
                Gauge.builder("concordat.machine", source, from -> status(from, name)
                                .getMachineOrDefault(metricName, 0))
                        .description("metrics of the state machine; counts restart when it is opened")
                        .tags(tags.and("figure", metricName))
                        .register(registry);
            }
            for (Metric metric : METRICS) {
                ToDoubleFunction<HostedNode> now = from -> {
                    StatusReply status = from.metrics().get(name);
                    return status == null ? Double.NaN : metric.value.applyAsDouble(status);
                };
                if (metric.counter) {
                    FunctionCounter.builder("concordat." + metric.name, source, now)
                            .description(metric.help)
                            .tags(tags)
                            .register(registry);
                } else {
                    Gauge.builder("concordat." + metric.name, source, now)
                            .description(metric.help)
                            .tags(tags)
                            .register(registry);
                }
            }
        }
    }
}
