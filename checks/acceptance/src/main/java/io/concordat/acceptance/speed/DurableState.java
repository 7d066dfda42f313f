package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Group;
import io.concordat.api.GroupStatus;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.RocksDbStore;
import io.concordat.remote.ConcordatClient;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The member and the client of durable-state.sh. */
public final class DurableState {
    private static final String GROUP = "blocks";
    private static final int IN_FLIGHT = 8;

    /** Each command adds 256 KiB to the store, and returns how many commands the store has seen. */
    private record Blocks(RocksDbStore store) implements StateMachine {
        private static final Bytes COUNT = Bytes.utf8("count");

        @Override
        public DurableStore durableStore() {
            return store;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes before = store.state().get(COUNT);
            long count = before == null ? 1 : before.u64(0) + 1;
            SplittableRandom random = new SplittableRandom(count);
            for (int block = 0; block < 64; block++) {
                byte[] value = new byte[4 << 10];
                random.nextBytes(value);
                store.state().put(new ByteWriter(12).u64(count).u32(block).toBytes(), Bytes.wrap(value));
            }
            Bytes encoded = new ByteWriter(8).u64(count).toBytes();
            store.state().put(COUNT, encoded);
            return encoded;
        }

        @Override
        public Bytes query(Query query) {
            return new ByteWriter(8).u64(store.summary().bytes()).toBytes();
        }
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[1]);
        switch (args[0]) {
            case "member" -> member(directory);
            case "load" -> load(directory, Long.parseLong(args[2]), Long.parseLong(args[3]));
            case "recover" -> recover(directory);
            default -> throw new IllegalArgumentException("member, load or recover, not " + args[0]);
        }
    }

    /** Prints how long the process took until it had caught up, and runs until it is killed. */
    private static void member(Path home) throws Exception {
        RocksDbStore store = new RocksDbStore(home.resolve("store"));
        Node node = Concordat.node(home)
                .host(GROUP, () -> new Blocks(store))
                .onFailure(reason -> {
                    System.err.println("the node has stopped: " + reason);
                    Runtime.getRuntime().halt(1);
                })
                .start();
        while (!node.ready() || !caughtUp(node.status(GROUP))) {
            Thread.sleep(10);
        }
        System.out.println("ready " + ManagementFactory.getRuntimeMXBean().getUptime());
        Thread.currentThread().join();
    }

    private static boolean caughtUp(GroupStatus status) {
        return status.commitIndex() > 0 && status.lag() == 0;
    }

    /** Submits the commands after number {@code done} up to {@code last}. Each must get its own number as the reply. */
    private static void load(Path cluster, long done, long last) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(
                cluster.resolve("client.toml"), cluster.resolve("cluster.toml"), Duration.ofMinutes(3))) {
            Group group = client.group(GROUP);
            Deque<CompletableFuture<Outcome>> open = new ArrayDeque<>();
            for (long next = done + 1; next <= last; next++) {
                while (open.size() < IN_FLIGHT && next + open.size() <= last) {
                    open.add(group.submit(Bytes.utf8("add")));
                }
                long reply = open.remove().get().orThrow().u64(0);
                if (reply != next) {
                    throw new IllegalStateException("command " + next + " was executed as number " + reply);
                }
                System.out.println("done " + next);
            }
            System.out.println(
                    "bytes " + group.query(Bytes.utf8("bytes")).get().orThrow().u64(0));
        }
    }

    private static void recover(Path home) throws Exception {
        try (RocksDbStore store = new RocksDbStore(home.resolve("store"))) {
            ClusterRecovery.of(home).host(GROUP, () -> new Blocks(store)).run();
        }
    }
}
