import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.config.Limits;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.ServiceCatalog;
import io.concordat.services.counter.CounterClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
            add(directory, groups, Long.parseLong(args[3]));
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

    /** Adds 1 to a counter in each group, and fails unless all then hold {@code expected}. */
    private static void add(Path cluster, int groups, long expected) {
        try (ConcordatClient client = ConcordatClient.connect(
                cluster.resolve("client.toml"), cluster.resolve("cluster.toml"), Duration.ofSeconds(90))) {
            List<CompletableFuture<CounterClient.CounterResult>> sums = new ArrayList<>();
            int answered = 0;
            for (int group = 0; group <= groups; group++) {
                sums.add(CounterClient.of(client.group(group == 0 ? "main" : "g" + group)).add("n", 1));
                // The load rises slowly, because the members have not run this code yet.
                while (sums.size() - answered > Math.min(AT_ONCE, group / 10)) {
                    sums.get(answered++).join();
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
}
