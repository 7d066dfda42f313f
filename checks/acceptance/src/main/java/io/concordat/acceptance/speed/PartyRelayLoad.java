package io.concordat.acceptance.speed;

import example.BackOffice;
import example.Registry;
import io.concordat.api.Command;
import io.concordat.api.Subscription;
import io.concordat.api.TypedGroup;
import io.concordat.change.Right;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Measures the registry's commands a second with and without its four relays. A trade has three commands, and causes
 * four notices. Arguments: the cluster's directory, and the seconds of each turn.
 */
public final class PartyRelayLoad {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private record Shop(String company, TypedGroup<Registry.Request, Object> registry, AtomicLong highest) {
        long call(Command.Returning<Registry.Reply> command) {
            return ((Registry.Done) registry.call(command).join()).certificate().number();
        }
    }

    private final List<Shop> shops = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong trades = new AtomicLong();
    private final AtomicLong received = new AtomicLong();

    private PartyRelayLoad(Path cluster) throws Exception {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(cluster.resolve("admin.toml"))) {
            for (String company : List.of("a", "b", "c", "d")) {
                String key = admin.addClient(company + ".shop", List.of(Right.write(Registry.GROUP, "")));
                var client = ConcordatClient.connectWithText(
                        key, Files.readString(cluster.resolve("cluster.toml")), PATIENCE);
                shops.add(new Shop(company, client.group(Registry.GROUP, Registry.CODEC), new AtomicLong()));
            }
        }
        shops.forEach(shop -> shop.call(new Registry.Issue("first", "dam", 1)));
    }

    public static void main(String[] args) {
        try {
            System.out.println(new PartyRelayLoad(Path.of(args[0])).run(Long.parseLong(args[1])));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private String run(long seconds) throws Exception {
        withRelays(64, 8 * seconds);
        StringBuilder json = new StringBuilder("{");
        for (int callers : List.of(64, 1)) {
            // In this order, a steady gain from further compilation favours neither side.
            long first = withRelays(callers, seconds);
            List<Long> without = List.of(rate(callers, seconds), rate(callers, seconds));
            List<Long> with = List.of(first, withRelays(callers, seconds));
            json.append("\"callers" + callers + "\":{\"withoutRelays\":" + without + ",\"withRelays\":" + with + "},");
        }
        return json + "\"due\":" + 4 * trades.get() + ",\"received\":" + received + "}";
    }

    private long withRelays(int callers, long seconds) throws Exception {
        List<Subscription> relays = shops.stream().map(this::relay).toList();
        awaitNotices();
        long rate = rate(callers, seconds);
        awaitNotices();
        relays.forEach(Subscription::close);
        return rate;
    }

    private Subscription relay(Shop shop) {
        return BackOffice.RELAY.startForParty(shop.registry, shop.company, (origin, batch) -> {
            received.addAndGet(batch.tailMap(shop.highest.get() + 1).size());
            shop.highest.accumulateAndGet(batch.lastKey(), Math::max);
        });
    }

    private void awaitNotices() throws InterruptedException {
        long began = System.nanoTime();
        while (received.get() < 4 * trades.get() && System.nanoTime() - began < PATIENCE.toNanos()) {
            Thread.sleep(10);
        }
    }

    private long rate(int callers, long seconds) throws Exception {
        long before = trades.get();
        long began = System.nanoTime();
        List<Callable<Object>> work = IntStream.range(0, callers)
                .mapToObj(caller -> Executors.callable(() -> {
                    for (int turn = caller; System.nanoTime() - began < seconds * 1e9; turn++) {
                        trade(shops.get(turn % 4), shops.get((turn + 1) % 4));
                    }
                }))
                .toList();
        for (Future<Object> done : threads.invokeAll(work)) {
            done.get();
        }
        return Math.round(3e9 * (trades.get() - before) / (System.nanoTime() - began));
    }

    private void trade(Shop from, Shop to) {
        String id = UUID.randomUUID().toString();
        long number = from.call(new Registry.Issue("issue " + id, "dam", 1));
        from.call(new Registry.Offer(id, number, to.company, 3_600));
        to.call(new Registry.Accept(id, number));
        trades.incrementAndGet();
    }
}
