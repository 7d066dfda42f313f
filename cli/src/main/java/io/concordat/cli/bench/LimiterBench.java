package io.concordat.cli.bench;

import io.concordat.change.Roster;
import io.concordat.cli.bench.Bench.BenchPlan;
import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.limiter.RateLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Decisions of local limiters, one after the other on each processor. All of them together must stay within the limit,
 * which is checked from the stored limit and the time that has passed.
 */
final class LimiterBench {
    private static final long ALL_TOKENS_PER_SECOND = 20_000_000;
    /** Every so many decisions one is timed: the clock costs more than a decision. */
    private static final int SAMPLED = 1_024;
    /** By how much a node's clock may run faster than this one's. */
    private static final double DRIFT = 1.01;

    private final BenchPlan plan;
    private final List<ClusterConnection> connections;
    private final LongAdder completed = new LongAdder();
    private final LongAdder allowed = new LongAdder();
    private final LongAdder allowedInAll = new LongAdder();
    private volatile boolean measuring;
    private volatile boolean stopped;

    LimiterBench(BenchPlan plan, List<ClusterConnection> connections) {
        this.plan = plan;
        this.connections = connections;
    }

    Map<String, Object> run(Duration timeout) throws InterruptedException {
        String prefix = "bench-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
        RateLimit limit = RateLimit.of(Math.max(1, ALL_TOKENS_PER_SECOND / plan.keys()), Duration.ofSeconds(1));
        List<LocalLimiter> limiters = new ArrayList<>();
        for (ClusterConnection connection : connections) {
            LimiterClient client =
                    LimiterClient.of(new ClientGroup("main", connection.client(), Duration.ofMinutes(1), timeout));
            if (limiters.isEmpty()) {
                ClientOptions.await(client.store(prefix + "*", limit), timeout);
            }
            limiters.add(client.local(prefix));
        }
        long stored = System.nanoTime();
        String[] names =
                IntStream.range(0, plan.keys()).mapToObj(Integer::toString).toArray(String[]::new);
        for (LocalLimiter limiter : limiters) {
            touch(limiter, names);
        }
        List<Worker> workers = new ArrayList<>();
        for (int i = 0; i < Math.max(limiters.size(), Runtime.getRuntime().availableProcessors()); i++) {
            Worker worker = new Worker(limiters.get(i % limiters.size()), names, i);
            workers.add(worker);
            worker.start();
        }
        Thread.sleep(plan.warmup().toMillis());
        long began = System.nanoTime();
        measuring = true;
        Thread.sleep(plan.duration().toMillis());
        measuring = false;
        double seconds = (System.nanoTime() - began) / 1e9;
        stopped = true;
        for (Worker worker : workers) {
            worker.join();
        }
        long most = (long) (plan.keys() * (limit.burst() + DRIFT * limit.rate() * (System.nanoTime() - stored) / 1e9));
        limiters.forEach(LocalLimiter::close);
        if (allowedInAll.sum() > most) {
            throw new CommandFailed(
                    ErrorCode.VERIFICATION_FAILED,
                    allowedInAll.sum() + " requests were allowed",
                    "at most " + most + " under the stored limit");
        }
        return statistics(limit, seconds, most, workers);
    }

    private Map<String, Object> statistics(RateLimit limit, double seconds, long most, List<Worker> workers) {
        Histogram latency = new Histogram(3);
        workers.forEach(worker -> latency.add(worker.latency));
        Roster roster = connections.get(0).client().history().roster();
        Map<String, Object> out = Json.object("service", "limiter", "protocol", roster.protocol());
        out.put("nodes", roster.voters().size());
        out.put("clients", connections.size());
        out.put("threads", workers.size());
        out.put("keys", plan.keys());
        out.put("limitPerKeyAndSecond", limit.rate());
        out.put("seconds", seconds);
        out.put("completed", completed.sum());
        out.put("allowed", allowed.sum());
        out.put("refused", completed.sum() - allowed.sum());
        out.put("allowedInAll", allowedInAll.sum());
        out.put("mostAllowedInAll", most);
        out.put("opsPerSecond", completed.sum() / seconds);
        out.put(
                "latencyMicros",
                Json.object(
                        "p50", latency.getValueAtPercentile(50) / 1e3,
                        "p99", latency.getValueAtPercentile(99) / 1e3,
                        "p999", latency.getValueAtPercentile(99.9) / 1e3,
                        "max", latency.getMaxValue() / 1e3));
        return out;
    }

    /** The first decision about a name waits for tokens; many threads wait together, as in a server. */
    private void touch(LocalLimiter limiter, String[] names) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(names.length, 256));
        for (String name : names) {
            threads.execute(() -> allowedInAll.add(limiter.tryTake(name) ? 1 : 0));
        }
        threads.shutdown();
        threads.awaitTermination(1, TimeUnit.MINUTES);
    }

    private final class Worker extends Thread {
        private final LocalLimiter limiter;
        private final String[] names;
        private final Histogram latency = new Histogram(3);
        private int next;

        Worker(LocalLimiter limiter, String[] names, int first) {
            super("limiter-bench-" + first);
            this.limiter = limiter;
            this.names = names;
            this.next = first;
        }

        @Override
        public void run() {
            while (!stopped) {
                boolean counts = measuring;
                long began = System.nanoTime();
                int granted = decide() ? 1 : 0;
                if (counts) {
                    latency.recordValue(System.nanoTime() - began);
                }
                for (int i = 1; i < SAMPLED; i++) {
                    granted += decide() ? 1 : 0;
                }
                allowedInAll.add(granted);
                if (counts) {
                    completed.add(SAMPLED);
                    allowed.add(granted);
                }
            }
        }

        private boolean decide() {
            next = next + 1 < names.length ? next + 1 : 0;
            return limiter.tryTake(names[next]);
        }
    }
}
