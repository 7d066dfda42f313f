package io.concordat.acceptance.etcd;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.nemesis.Nemeses;
import io.concordat.jepsen.run.RunDirectory;
import io.concordat.jepsen.run.RunPlan;
import io.concordat.jepsen.run.RunResult;
import io.concordat.jepsen.run.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * What {@code concordat jepsen run} does, with a {@link JetcdWorkload}. For {@code etcd-faults.sh}: {@code
 * raft|pbft register|lock NEMESES SECONDS BASE_PORT DIRECTORY}.
 */
final class JetcdRun {
    private JetcdRun() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int nodes = args[0].equals("raft") ? 3 : 4;
        int port = Integer.parseInt(args[4]);
        RunPlan plan = new RunPlan(
                args[0],
                nodes,
                port,
                8,
                100,
                Duration.ofSeconds(Long.parseLong(args[3])),
                Duration.ofMinutes(2),
                ThreadLocalRandom.current().nextLong(1, 1_000_000_000),
                Nemeses.select(args[2], args[0]),
                LinkConditions.GOOD,
                // Room for the whole history, so that no watcher is cancelled.
                Map.of("limits.state-bytes", "64MiB", "limits.state-bytes-per-client", "64MiB"),
                System.getProperty("java.class.path"),
                Path.of(args[5]));
        List<Integer> ports =
                IntStream.range(0, nodes).mapToObj(i -> port + 10 * i + 3).toList();
        try (JetcdWorkload workload = new JetcdWorkload(args[1].equals("lock"), ports)) {
            RunResult result = new TestRun(plan, workload, new TestRun.Listener() {}).run();
            RunDirectory.write(result, workload.model());
            Map<String, Object> summary = result.summary();
            summary.put(
                    "eventsPerWatcher",
                    workload.watchers.get(0).eventsUpTo(Long.MAX_VALUE).size());
            summary.put(
                    "resumes",
                    workload.watchers.stream().mapToInt(JetcdWatcher::resumes).sum());
            System.out.println(new ObjectMapper().writeValueAsString(summary));
        }
        // jetcd leaves threads behind.
        System.exit(0);
    }
}
