package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The program of store-churn.sh: {@code CLUSTER MEMBERS ROUNDS}. It prints one JSON line for each round. */
public final class StoreChurn {
    private static final int STEPS = 40;
    private static final int ROWS_PER_STEP = 125;
    private static final int ROWS = STEPS * ROWS_PER_STEP;
    private static final int ROW_BYTES = 4_000;
    private static final int ORDERS_PER_STEP = 50;
    private static final int OPEN_ORDERS = 500;

    private StoreChurn() {}

    /** A command is the number of a step. Even rows are overwritten. Odd rows and orders move to random keys. */
    private record Shop(KeyedStore durableStore) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            long step = Long.parseLong(command.bytes().toUtf8());
            KeyedState state = durableStore.state();
            byte[] value = new byte[ROW_BYTES];
            for (long row = step * ROWS_PER_STEP; row < (step + 1) * ROWS_PER_STEP; row++) {
                new SplittableRandom(row).nextBytes(value);
                if (row % 2 == 1) {
                    state.remove(key("row/", row - ROWS));
                }
                state.put(key("row/", row % 2 == 1 ? row : row % ROWS), Bytes.wrap(value));
            }
            for (long order = step * ORDERS_PER_STEP; order < (step + 1) * ORDERS_PER_STEP; order++) {
                state.remove(key("order/", order - OPEN_ORDERS));
                state.put(key("order/", order), command.bytes());
            }
            return Bytes.EMPTY;
        }

        private static Bytes key(String table, long number) {
            return Bytes.utf8(table + Long.toHexString(new SplittableRandom(number).nextLong()));
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    public static void main(String[] args) {
        try {
            run(Path.of(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]));
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void run(Path cluster, int members, int rounds) throws Exception {
        List<RocksDbStore> stores = new ArrayList<>();
        List<Node> nodes = new ArrayList<>();
        for (int member = 1; member <= members; member++) {
            RocksDbStore store = new RocksDbStore(cluster.resolve("store-" + member));
            stores.add(store);
            nodes.add(Concordat.node(cluster.resolve("node-" + member))
                    .host("shop", () -> new Shop(store))
                    .start());
        }
        Group shop = nodes.get(0).group("shop").within(Duration.ofMinutes(2));
        overwrite(shop, 0).join();
        shop.queryStale(Bytes.EMPTY, shop.position()).join().orThrow();
        KeyedState state = stores.get(0).state();
        for (int round = 1; round <= rounds; round++) {
            long listingMicros = readDuring(overwrite(shop, round), state);
            try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
                System.out.printf(
                        Locale.ROOT,
                        "{\"descriptors\":%d,\"diskMB\":%d,\"listingMicros\":%d}%n",
                        descriptors.count(),
                        megabytes(cluster.resolve("store-1")),
                        listingMicros);
            }
        }
        for (int member = 0; member < members; member++) {
            nodes.get(member).close();
            stores.get(member).close();
        }
    }

    private static CompletableFuture<Void> overwrite(Group shop, int round) {
        return CompletableFuture.runAsync(() -> {
            for (int step = round * STEPS; step < (round + 1) * STEPS; step++) {
                shop.submit(Bytes.utf8(Integer.toString(step))).join().orThrow();
            }
        });
    }

    /** A report keeps its view for the whole round. Returns the mean CPU time of the listings meanwhile. */
    private static long readDuring(CompletableFuture<Void> writes, KeyedState state) throws InterruptedException {
        long nanos = 0;
        int listings = 0;
        try (View report = state.freeze()) {
            do {
                long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
                try (View listing = state.freeze()) {
                    requireCount(listing, "order/", OPEN_ORDERS);
                }
                nanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began;
                listings++;
                Thread.sleep(50);
            } while (!writes.isDone());
            writes.join();
            requireCount(report, "row/", ROWS);
        }
        return nanos / listings / 1_000;
    }

    private static void requireCount(View view, String table, int expected) {
        long count = view.count(KeyRange.prefix(table));
        if (count != expected) {
            throw new IllegalStateException("a view has " + count + " entries in " + table + ", not " + expected);
        }
    }

    /** Hard links count once. */
    private static long megabytes(Path directory) throws IOException {
        Process du = new ProcessBuilder("du", "-sB1000000", directory.toString()).start();
        String line = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Long.parseLong(line.substring(0, line.indexOf('\t')));
    }
}
