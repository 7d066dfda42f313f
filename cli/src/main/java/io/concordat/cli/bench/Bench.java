package io.concordat.cli.bench;

import com.sun.management.OperatingSystemMXBean;
import io.concordat.change.Roster;
import io.concordat.cli.bench.LoadGenerator.Meter;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;

/** One benchmark: warm-up, measured window, then the outcome of every operation, and the values read back. */
public final class Bench {
    private final BenchPlan plan;
    /** The first of them is asked for statistics. */
    private final ClusterConnection connection;

    private final BenchWorkload load;
    private final Meter meter = new Meter();
    private final int held;
    private final int waiters;
    private Duration window = Duration.ZERO;

    /**
     * Sessions are dealt out to {@code connections}, one or more; {@code held} locks are held and {@code waiters} wait
     * for some of them throughout.
     */
    public Bench(BenchPlan plan, List<ClusterConnection> connections, int held, int waiters) {
        this.plan = plan;
        this.connection = connections.get(0);
        this.load = new BenchWorkload(
                plan, connections.stream().map(ClusterConnection::client).toList());
        this.held = held;
        this.waiters = waiters;
    }

    /** The statistics, by the keys of the JSON result. {@code over} ends the measurement early. */
    public Map<String, Object> run(Duration timeout, BooleanSupplier over) throws InterruptedException {
        load.open(timeout);
        BenchWorkload.hold(connection.client(), held, waiters, timeout);
        LoadGenerator driver = new LoadGenerator(plan, load, meter);
        driver.start();
        LoadGenerator.sleep(plan.warmup());
        ServerStatistics servers = new ServerStatistics(connection.client());
        Sample before = moment();
        meter.begin();
        window = servers.watch(plan.duration(), over);
        meter.end();
        servers.finish();
        Sample after = moment();
        ClientOptions.await(driver.stop(), plan.retryTime());
        long readBack = 0;
        int wrongKeys = 0;
        if (load.writes()) {
            long[] values = load.readBack().stream()
                    .mapToLong(
                            read -> ClientOptions.await(read, plan.retryTime()).orThrow())
                    .toArray();
            readBack = LongStream.of(values).sum();
            wrongKeys = wrongKeys(values, load::acknowledged);
        }
        load.close();
        return statistics(servers, before, after, readBack, wrongKeys);
    }

    private Map<String, Object> statistics(
            ServerStatistics servers, Sample before, Sample after, long readBack, int wrongKeys) {
        double seconds = (after.nanos - before.nanos) / 1e9;
        double measured = window.toNanos() / 1e9;
        double ops = Math.max(1, meter.completed.sum());
        double clientCpu = after.clientCpuSeconds - before.clientCpuSeconds;
        double serverCpu = servers.sum(StatusReply::getCpuSeconds);
        Roster roster = connection.client().history().roster();
        Map<String, Object> out = Json.object("service", plan.service(), "protocol", roster.protocol());
        out.put("nodes", roster.voters().size());
        out.put("sessions", plan.sessions());
        out.put("outstanding", plan.outstanding());
        out.put("payloadBytes", plan.payloadBytes());
        out.put("tls", servers.all(StatusReply::getTls));
        out.put("signed", servers.all(StatusReply::getSigned));
        out.put("sync", servers.all(StatusReply::getSync));
        out.put("seconds", measured);
        out.put("completed", meter.completed.sum());
        out.put("acknowledged", meter.acknowledged.sum());
        out.put("readBack", load.writes() ? readBack : null);
        if (wrongKeys > 0) {
            out.put("wrongKeys", wrongKeys);
        }
        out.put("failed", meter.failed.sum());
        out.put("unknown", meter.unknown.sum());
        if (meter.failed.sum() + meter.unknown.sum() > 0) {
            out.put("reasons", meter.reasons());
        }
        out.put("opsPerSecond", meter.completed.sum() / measured);
        Histogram latency = meter.latency;
        out.put(
                "latencyMicros",
                Json.object(
                        "p50", latency.getValueAtPercentile(50),
                        "p99", latency.getValueAtPercentile(99),
                        "p999", latency.getValueAtPercentile(99.9),
                        "max", latency.getMaxValue()));
        out.put("longestGapMillis", meter.longestGapMillis());
        out.put("clientCpuMicrosPerOp", clientCpu * 1e6 / ops);
        out.put("serverCpuMicrosPerOp", serverCpu * 1e6 / ops);
        out.put("opsPerBatch", servers.opsPerBatch());
        out.put("syncsPerOp", servers.sum(StatusReply::getSyncs) / ops);
        out.put("signaturesPerOp", servers.sum(StatusReply::getSignatures) / ops);
        out.put("verificationsPerOp", servers.sum(StatusReply::getVerifications) / ops);
        out.put("syncMicrosP50", servers.syncMicrosP50());
        out.put(
                "otherLoadPercent",
                seconds <= 0 ? 0 : after.machine.othersPercent(before.machine, clientCpu + serverCpu));
        out.put("longestPauseMillis", servers.longestPauseMillis());
        if (after.epoch > before.epoch) {
            out.put("changes", after.epoch - before.epoch);
        }
        if (plan.rate() > 0) {
            out.put("offeredPerSecond", plan.rate());
            out.put("busy", meter.busy.sum());
            out.put("busyAnswers", (long) servers.sum(StatusReply::getBusy));
            out.put("expired", (long) servers.sum(StatusReply::getExpired));
        }
        return out;
    }

    private Sample moment() {
        double cpu = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuTime() / 1e9
                : 0;
        return new Sample(System.nanoTime(), cpu, connection.client().epoch(), MachineLoad.now());
    }

    private record Sample(long nanos, double clientCpuSeconds, long epoch, MachineLoad machine) {}

    /**
     * What one bench does.
     *
     * @param outstanding operations in flight, over all sessions
     * @param rate operations per second for an open loop; 0 for a closed one
     * @param waitForRoom open loop: how long a due operation waits while {@code outstanding} others are in flight,
     *     before it counts as busy
     */
    public record BenchPlan(
            String service,
            int outstanding,
            int sessions,
            int payloadBytes,
            int keys,
            Duration warmup,
            Duration duration,
            double rate,
            Duration waitForRoom) {
        /** How long an operation is retried, warm-up and measurement included, before its outcome counts as unknown. */
        Duration retryTime() {
            return warmup.plus(duration).plusSeconds(60);
        }
    }

    /** CPU seconds that the whole machine has spent, all cores, busy and in total; from {@code /proc/stat}. */
    record MachineLoad(double busySeconds, double totalSeconds) {
        private static final double TICKS_PER_SECOND = 100;
        private static final int IDLE = 4;
        private static final int IO_WAIT = 5;
        private static final int LAST = 8;

        static MachineLoad now() {
            try {
                String[] fields =
                        Files.readAllLines(Path.of("/proc/stat")).get(0).split("\\s+");
                double busy = 0;
                double total = 0;
                for (int i = 1; i <= LAST; i++) {
                    double seconds = Double.parseDouble(fields[i]) / TICKS_PER_SECOND;
                    total += seconds;
                    busy += i == IDLE || i == IO_WAIT ? 0 : seconds;
                }
                return new MachineLoad(busy, total);
            } catch (IOException | NumberFormatException e) {
                return new MachineLoad(0, 0);
            }
        }

        /** Share of the machine that others used since {@code before}, when we used {@code ours} CPU seconds. */
        double othersPercent(MachineLoad before, double ours) {
            double total = totalSeconds - before.totalSeconds;
            return total <= 0 ? 0 : Math.max(0, (busySeconds - before.busySeconds - ours) / total * 100);
        }
    }

    /** Compares key by key: in a sum, a loss on one key cancels a gain on another. */
    static int wrongKeys(long[] read, IntToLongFunction acknowledged) {
        return (int) IntStream.range(0, read.length)
                .filter(key -> read[key] != acknowledged.applyAsLong(key))
                .count();
    }
}
