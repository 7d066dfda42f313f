package io.concordat.acceptance.speed;

import io.concordat.config.Limits;
import io.concordat.node.TestCluster;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** For group-creation.sh. Each argument is a number of groups, beside which further ones are created and timed. */
public final class GroupCreation {
    private static final String TYPE = "tenant";
    private static final int ROUNDS = 3;
    private static final int AT_ONCE = 100;

    private GroupCreation() {}

    public static void main(String[] args) {
        ServiceCatalog services = ServiceCatalog.onClassPath();
        for (String groups : args) {
            try (TestCluster cluster = TestCluster.raft(3)
                    .set("limits.state-bytes", "1MiB")
                    .hostType(TYPE, name -> services.mount(List.of("counter"), Limits.DEFAULTS))
                    .start()) {
                measure(cluster, Integer.parseInt(groups));
            }
        }
    }

    private static void measure(TestCluster cluster, int groups) {
        for (int first = 0; first < groups; first += AT_ONCE) {
            create(cluster, first, Math.min(groups, first + AT_ONCE));
        }
        CounterClient other = CounterClient.of(cluster.group("g0"));
        Runnable command = () -> other.add("n", 1).join().orThrow();
        // The first command also opens the session.
        command.run();

        long[] creations = new long[ROUNDS];
        long[] slowest = new long[ROUNDS];
        for (int round = 0; round < ROUNDS; round++) {
            int next = groups + round;
            CompletableFuture<Long> creation =
                    CompletableFuture.supplyAsync(() -> millisOf(() -> create(cluster, next, next + 1)));
            do {
                slowest[round] = Math.max(slowest[round], millisOf(command));
            } while (!creation.isDone());
            creations[round] = creation.join();
        }
        System.out.println("{\"groups\":" + groups + ",\"creationMillis\":" + median(creations)
                + ",\"slowestCommandMillis\":" + median(slowest) + "}");
    }

    private static void create(TestCluster cluster, int from, int until) {
        cluster.createGroups(
                TYPE, IntStream.range(from, until).mapToObj(i -> "g" + i).toList());
    }

    private static long millisOf(Runnable work) {
        long began = System.nanoTime();
        work.run();
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
    }

    private static long median(long[] values) {
        return Arrays.stream(values).sorted().toArray()[values.length / 2];
    }
}
