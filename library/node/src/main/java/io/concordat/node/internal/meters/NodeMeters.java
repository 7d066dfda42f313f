package io.concordat.node.internal.meters;

import io.concordat.api.Condition;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.usage.NodeUsage;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.internal.history.HistoryAppender;
import io.concordat.transport.wire.ClientWire.StatusReply;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** The meters of one node in one registry. Uses only the API of Micrometer 1.10. Not thread-safe. */
final class NodeMeters {
    /** {@code counter}: only grows until the node restarts. */
    private record Metric(String name, boolean counter, String help, ToDoubleFunction<StatusReply> value) {}

    private static final List<Metric> METRICS = List.of(
            gauge("leader", "1 at the member that leads", s -> s.getLeader() == s.getNode() ? 1 : 0),
            gauge("ready", "1 while the member is able to serve", s -> s.getConditionsCount() == 0 ? 1 : 0),
            gauge("term", "Raft's term or PBFT's view; each change of leader or view raises it", StatusReply::getTerm),
            gauge("rotation.seconds", "agreed turn of a PBFT primary; 0 for none", s -> s.getRotationMillis() / 1e3),
            gauge("commit.index", "last batch known to be committed", StatusReply::getCommitIndex),
            gauge("applied.index", "last batch executed", StatusReply::getAppliedIndex),
            gauge(
                    "lag.batches",
                    "batches that the group has committed and this member has not executed",
                    s -> Math.max(0, Math.max(s.getCommitIndex(), s.getCatchUpIndex()) - s.getAppliedIndex())),
            gauge(
                    "differed.index",
                    "where the state last differed from that of a quorum; 0 for never",
                    StatusReply::getDifferedAt),
            gauge("snapshot.index", "newest snapshot", StatusReply::getSnapshotIndex),
            gauge(
                    "state.damaged",
                    "1 if entries have changed in memory, so that no snapshot is taken",
                    s -> s.getStateDamaged() ? 1 : 0),
            gauge("state.bytes", "size of the keyed state, as its limit counts it", StatusReply::getStateBytes),
            gauge("state.limit.bytes", "limit of the keyed state", StatusReply::getStateLimitBytes),
            gauge(
                    "state.used.ratio",
                    "use of the nearest limit, of the state or of a client key",
                    s -> s.getStateUsedPercent() / 100.0),
            gauge("store.bytes", "content of the durable store, uncompressed", StatusReply::getStoreBytes),
            gauge(
                    "store.spare.bytes",
                    "free space for a machine on disk, less the room for compactions; NaN for other machines",
                    s -> s.hasStoreSpareBytes() ? (double) s.getStoreSpareBytes() : Double.NaN),
            gauge("store.views", "frozen views of the durable store that are open", StatusReply::getStoreViews),
            gauge(
                    "store.view.age.seconds",
                    "how long the oldest open view has kept replaced data on the disk",
                    s -> s.getStoreViewAgeMillis() / 1e3),
            gauge("pending.bytes", "requests of clients from arrival to answer", StatusReply::getPendingBytes),
            gauge("sync.seconds", "median of the last 1,000 synced writes", s -> s.getSyncMicrosP50() / 1e6),
            gauge("pause.seconds", "longest pause within a minute", s -> s.getLongestPauseMillis() / 1e3),
            gauge(
                    "timers.overdue.seconds",
                    "how long a failure of the state machine has held up its timers",
                    s -> s.getTimersOverdueMillis() / 1e3),
            counter("failed.calls", "calls into the state machine that have thrown", StatusReply::getFailedCalls),
            counter("leader.task.failures", "leader tasks that have thrown", StatusReply::getLeaderTaskFailures),
            counter("commands", "commands executed", StatusReply::getCommands),
            counter("batches", "batches executed", StatusReply::getBatches),
            counter("refused.busy", "requests answered with BUSY", StatusReply::getBusy),
            counter("refused.expired", "requests dropped because they had waited too long", StatusReply::getExpired),
            counter("byzantine.reports", "contradictory messages of members", StatusReply::getByzantineReports),
            counter("syncs", "synced writes of the node", StatusReply::getSyncs),
            counter("signatures", "signatures made by the node", StatusReply::getSignatures),
            counter("verifications", "signatures checked by the node", StatusReply::getVerifications));

    /** {@code nanos}: the sum of all durations since the start. */
    private record Total(
            String name, String help, ToLongFunction<StatusReply> count, ToDoubleFunction<StatusReply> nanos) {}

    private static final List<Total> TOTALS = List.of(
            new Total(
                    "request",
                    "from admission to execution at the node that answered, without unordered queries",
                    StatusReply::getRequests,
                    StatusReply::getRequestNanos),
            new Total("apply", "executing one batch", StatusReply::getBatches, StatusReply::getApplyNanos));

    private static final List<Metric> OF_THE_NODE = List.of(
            gauge("sync.wait.seconds", "age of the present synced write", s -> s.getSyncWaitMicros() / 1e6),
            counter("node.syncs", "synced writes", StatusReply::getSyncs),
            counter("node.signatures", "signatures made", StatusReply::getSignatures),
            counter("node.verifications", "signatures checked", StatusReply::getVerifications));

    private static final List<String> CONDITIONS = List.of(
            Condition.NO_QUORUM,
            Condition.MISSING_LINK,
            Condition.BEHIND,
            Condition.RECOVERY,
            Condition.JOINING,
            Condition.DISK_FULL,
            Condition.STATES_DIFFER,
            Condition.REPAIRING,
            Condition.STALLED,
            Condition.MACHINE_BLOCKED,
            Condition.REMOVED,
            Condition.OTHER_LOG,
            Condition.DATE_REFUSED,
            Condition.CLOCKS_DIFFER,
            Condition.INDEX_FAILED,
            Condition.TIMER_FAILED,
            Condition.FAILED);

    /** From 100 microseconds to 50 seconds. Micrometer's own choice has about 70 buckets for each timer. */
    private static final Duration[] BUCKETS = LongStream.iterate(100_000, nanos -> nanos * 10)
            .limit(6)
            .flatMap(nanos -> LongStream.of(nanos, nanos * 5 / 2, nanos * 5))
            .mapToObj(Duration::ofNanos)
            .toArray(Duration[]::new);

    private final ReplicaHost host;
    private final MeterRegistry registry;
    private final Tags ofNode;
    private final UsageMeters usage;
    private final Optional<HistoryAppender> history;
    private final List<Meter> fixed = new ArrayList<>();
    /** Read in {@link #refresh}, so that no scrape waits for a disk. */
    private final Map<NodeGauge, Number> sampled = new ConcurrentHashMap<>();

    private final Map<Integer, OfGroup> groups = new TreeMap<>();

    /** {@code figures}: the metrics of the state machine, by their names. */
    private record OfGroup(List<Meter> fixed, Map<String, Meter> figures) {}

    NodeMeters(HostSetup setup, ReplicaHost host, NodeUsage usage, MeterRegistry registry, List<NodeGauge> gauges) {
        this.host = host;
        this.registry = registry;
        this.history = setup.disk() instanceof RocksDisk disk ? disk.history() : Optional.empty();
        this.ofNode = Tags.of("node", Integer.toString(setup.self()));
        this.usage = new UsageMeters(usage, registry, ofNode);
        int any = host.groups().firstKey();
        OF_THE_NODE.forEach(metric -> fixed.add(register(metric, any, ofNode)));
        for (NodeGauge gauge : gauges) {
            sampled.put(gauge, gauge.value().get());
            fixed.add(Gauge.builder("concordat." + gauge.name(), () -> sampled.get(gauge))
                    .description(gauge.help())
                    .tags(ofNode)
                    .register(registry));
        }
        for (String reason : host.metrics(any).getWireMap().keySet()) {
            Metric refused = counter(
                    "transport.refused",
                    "connections and frames refused or dropped",
                    s -> s.getWireOrDefault(reason, 0));
            fixed.add(register(refused, any, ofNode.and("reason", reason)));
        }
        host.onSync(histogram("sync.duration", "one synced write", ofNode, fixed));
        refresh();
    }

    private static Metric gauge(String name, String help, ToDoubleFunction<StatusReply> value) {
        return new Metric(name, false, help, value);
    }

    private static Metric counter(String name, String help, ToDoubleFunction<StatusReply> value) {
        return new Metric(name, true, help, value);
    }

    private void registerGroup(int id, String group, List<Meter> fixed) {
        Tags tags = ofNode.and("group", group);
        METRICS.forEach(metric -> fixed.add(register(metric, id, tags)));
        fixed.add(usage.registerExecuting(id, tags));
        history.ifPresent(kept -> ofHistory(kept, id).forEach(metric -> fixed.add(register(metric, id, tags))));
        for (String code : CONDITIONS) {
            Metric holds = gauge(
                    "condition",
                    "1 while the member has this condition",
                    s -> s.containsConditions(code) || s.containsWarnings(code) ? 1 : 0);
            fixed.add(register(holds, id, tags.and("condition", code)));
        }
        for (Total total : TOTALS) {
            fixed.add(FunctionTimer.builder(
                            "concordat." + total.name,
                            host,
                            from -> total.count.applyAsLong(from.metrics(id)),
                            from -> total.nanos.applyAsDouble(from.metrics(id)),
                            TimeUnit.NANOSECONDS)
                    .description(total.help)
                    .tags(tags)
                    .register(registry));
        }
        host.onLatency(
                id,
                histogram(
                        "request.duration",
                        "from admission to execution at the node that answered, without unordered queries",
                        tags,
                        fixed),
                histogram("apply.duration", "executing one batch", tags, fixed));
    }

    private static List<Metric> ofHistory(HistoryAppender kept, int group) {
        return List.of(
                gauge("history.reach.seconds", "age of the oldest entry in the history", s -> kept.reachSeconds(group)),
                gauge("history.gaps", "places at which the history lacks entries", s -> kept.gaps(group)),
                gauge("history.bytes", "disk space of the history", s -> kept.bytes(group)));
    }

    private Meter register(Metric metric, int group, Tags tags) {
        String name = "concordat." + metric.name;
        ToDoubleFunction<ReplicaHost> now = from -> metric.value.applyAsDouble(from.metrics(group));
        return metric.counter
                ? FunctionCounter.builder(name, host, now)
                        .description(metric.help)
                        .tags(tags)
                        .register(registry)
                : Gauge.builder(name, host, now)
                        .description(metric.help)
                        .tags(tags)
                        .register(registry);
    }

    private LongConsumer histogram(String name, String help, Tags tags, List<Meter> fixed) {
        Timer timer = Timer.builder("concordat." + name)
                .description(help)
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        fixed.add(timer);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Adds new groups and the new figures of the state machines, and removes those that are gone. */
    void refresh() {
        sampled.replaceAll((gauge, before) -> gauge.value().get());
        Map<Integer, String> hosted = host.groups();
        // First, because a new group may have the name, and so the tags, of a removed one.
        groups.forEach((id, meters) -> {
            if (!hosted.containsKey(id)) {
                remove(meters);
            }
        });
        groups.keySet().retainAll(hosted.keySet());
        hosted.forEach((id, group) -> {
            OfGroup known = groups.get(id);
            if (known == null) {
                known = new OfGroup(new ArrayList<>(), new TreeMap<>());
                groups.put(id, known);
                registerGroup(id, group, known.fixed());
            }
            refreshFigures(id, group, known.figures());
        });
        usage.refresh();
    }

    private void refreshFigures(int id, String group, Map<String, Meter> known) {
        Set<String> names = host.metrics(id).getMachineMap().keySet();
        known.forEach((name, meter) -> {
            if (!names.contains(name)) {
                registry.remove(meter);
            }
        });
        known.keySet().retainAll(names);
        names.forEach(name -> known.computeIfAbsent(name, same -> figure(id, group, name)));
    }

    private Meter figure(int id, String group, String name) {
        Metric figure = gauge(
                "machine",
                "metrics of the state machine; counts restart when it is opened",
                s -> s.getMachineOrDefault(name, 0));
        return register(figure, id, ofNode.and("group", group, "figure", name));
    }

    /** A registry keeps the first meter of a name, so a restarted node could not register its own otherwise. */
    void remove() {
        fixed.forEach(registry::remove);
        groups.values().forEach(this::remove);
        usage.remove();
    }

    private void remove(OfGroup meters) {
        meters.fixed().forEach(registry::remove);
        meters.figures().values().forEach(registry::remove);
    }
}
