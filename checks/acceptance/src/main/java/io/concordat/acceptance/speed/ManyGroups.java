package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.config.Limits;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.internal.catalog.ServiceCatalog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;

/** For many-groups.sh: a member, or a client, of a cluster whose groups g1, g2 and so on hold counters. */
public final class ManyGroups {
    private static final int AT_ONCE = 20;

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[1]);
        int groups = Integer.parseInt(args[2]);
        if (args[0].equals("member")) {
            member(directory, groups);
        } else {
            client(directory, groups);
        }
    }

    /** Runs until it is killed, and says when all groups are ready. */
    private static void member(Path home, int groups) throws Exception {
        ServiceCatalog services = ServiceCatalog.onClassPath();
        var builder = Concordat.node(home);
        for (int group = 1; group <= groups; group++) {
            builder.host("g" + group, () -> services.mount(List.of("counter"), Limits.DEFAULTS));
        }
        try (Node node = builder.start()) {
            while (!node.ready()) {
                Thread.sleep(200);
            }
            System.out.println("ready");
            Thread.currentThread().join();
        }
    }

    /** For each line of its input, adds 1 to a counter in each group and prints "added". It stays connected between. */
    private static void client(Path cluster, int groups) {
        try (ConcordatClient client = ConcordatClient.connect(
                cluster.resolve("client.toml"), cluster.resolve("cluster.toml"), Duration.ofSeconds(90))) {
            client.setSessionTimeToLive(Duration.ofHours(1));
            Scanner input = new Scanner(System.in, StandardCharsets.UTF_8);
            while (input.hasNextLong()) {
                add(client, groups, input.nextLong());
                System.out.println("added");
            }
        }
    }

    /** Fails unless all counters then hold {@code expected}. */
    private static void add(ConcordatClient client, int groups, long expected) {
        List<CompletableFuture<CounterClient.CounterResult>> sums = new ArrayList<>();
        int answered = 0;
        for (int group = 0; group <= groups; group++) {
            sums.add(CounterClient.of(client.group(group == 0 ? "main" : "g" + group))
                    .add("n", 1));
            // The load rises slowly, because the members have not run this code yet.
            while (sums.size() - answered > Math.min(AT_ONCE, group / 10)) {
                sums.get(answered++).join();
            }
            if (group % 100 == 99) {
                System.err.println(Instant.now() + " " + answered + " groups have answered");
            }
        }
        for (int group = 0; group <= groups; group++) {
            long sum = sums.get(group).join().orThrow();
            if (sum != expected) {
                throw new IllegalStateException("group " + group + " holds " + sum + ", not " + expected);
            }
        }
    }
}
