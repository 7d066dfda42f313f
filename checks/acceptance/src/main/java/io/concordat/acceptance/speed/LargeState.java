package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.node.ClusterInit;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * The measurements of large-state.sh; each prints one JSON line. Keys have 16 bytes and values 100, written at random.
 *
 * <pre>
 * structure KEYS
 * cluster raft|pbft DIRECTORY BASE_PORT KEYS
 * </pre>
 */
public final class LargeState {
    private static final int FEW_KEYS = 10_000;
    private static final int VALUE_BYTES = 100;
    private static final Random RANDOM = new Random(1);
    private static long sink;

    public static void main(String[] args) throws Exception {
        if (args[0].equals("structure")) {
            structure(Integer.parseInt(args[1]));
        } else {
            cluster(args[1], Path.of(args[2]), Integer.parseInt(args[3]), Integer.parseInt(args[4]));
        }
        System.exit(0);
    }

    private static Bytes key(int number) {
        return Bytes.utf8(HexFormat.of().toHexDigits(number * 0x9E3779B97F4A7C15L));
    }

    private static Bytes value(Random random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        return Bytes.wrap(value);
    }

    private static void structure(int keys) throws IOException {
        MerkleState state = filled(keys, false);
        long inBuckets = heap();
        sink += state.bytes();
        state = null;
        // Not at the start: the heap still holds some of the compiler that has read this file.
        long empty = heap();
        inBuckets -= empty;
        MerkleState tree = filled(keys, true);
        long inTree = heap() - empty;
        Bytes[] probes =
                Stream.generate(() -> key(RANDOM.nextInt(keys))).limit(200_000).toArray(Bytes[]::new);
        double get = micros(
                probes.length,
                i -> sink += Objects.requireNonNull(tree.get(probes[i])).length());
        double scan = micros(probes.length, i -> tree.scan(probes[i], probes[i], (key, value) -> ++sink != 0));

        InMemoryFolder folder = new InMemoryFolder();
        SnapshotStore store = SnapshotStore.open(folder);
        snapshot(store, 1, tree);
        long changed = 0;
        long written = 0;
        long blocks = 0;
        int snapshots = 16;
        long began = threadCpu();
        for (int index = 2; index < 2 + snapshots; index++) {
            for (int i = 0; i < 1_000; i++) {
                tree.put(key(RANDOM.nextInt(keys)), value(RANDOM));
                changed += 16 + VALUE_BYTES;
            }
            Set<String> before = new HashSet<>(folder.list());
            snapshot(store, index, tree);
            for (String file : folder.list()) {
                int length = before.contains(file)
                        ? 0
                        : folder.read(file, Integer.MAX_VALUE).length();
                written += length;
                blocks += (length + 4_095) / 4_096 * 4_096L;
            }
            store.prune(2, Set.of());
        }
        System.out.printf(
                Locale.ROOT,
                "{\"keys\":%d,\"getMicros\":%.2f,\"scanMicros\":%.2f,\"scanOverGet\":%.2f,\"heapPerKey\":%d,"
                        + "\"heapPerKeyInBuckets\":%d,\"heapRatio\":%.2f,\"snapshotPerChangedByte\":%.1f,"
                        + "\"inWholeBlocks\":%.1f,\"snapshotCpuMillis\":%d}%n",
                keys,
                get,
                scan,
                scan / get,
                inTree / keys,
                inBuckets / keys,
                inTree / (double) inBuckets,
                written / (double) changed,
                blocks / (double) changed,
                (threadCpu() - began) / snapshots / 1_000_000);
    }

    private static MerkleState filled(int keys, boolean tree) {
        MerkleState state = new MerkleState();
        if (tree) {
            state.becomeTree();
        }
        for (int i = 0; i < keys; i++) {
            state.put(key(i), value(RANDOM));
            if (i % 1_000 == 999 || i == keys - 1) {
                state.writable(false);
                state.writable(true);
            }
        }
        sink += state.root().hashCode();
        return state;
    }

    private static void snapshot(SnapshotStore store, long index, MerkleState state) throws IOException {
        Membership members = new Membership(1, List.of(new Membership.Member(1, Hash.ZERO.bytes())), List.of());
        SnapshotWriter.writeNow(
                store,
                new FrozenGroup(index, 0, state.freeze(), null),
                new SnapshotWriter.WriteJob.Metadata(1, Hash.ZERO, members, Pace.NONE));
    }

    private static long heap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static long threadCpu() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** The median of seven runs. */
    private static double micros(int times, IntConsumer task) {
        double[] runs = new double[7];
        for (int run = 0; run < runs.length; run++) {
            long began = threadCpu();
            for (int i = 0; i < times; i++) {
                task.accept(i);
            }
            runs[run] = (threadCpu() - began) / 1e3 / times;
        }
        Arrays.sort(runs);
        return runs[runs.length / 2];
    }

    /** A command is a key and a value, or two numbers between which it fills in keys. */
    private static final class Values implements StateMachine {
        @SuppressWarnings("NullAway.Init") // Set by open.
        private KeyedState state;

        @Override
        public void open(KeyedState own) {
            state = own;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes bytes = command.bytes();
            if (bytes.length() > 16) {
                state.put(bytes.slice(0, 16), bytes.slice(16, VALUE_BYTES));
            } else {
                Random random = new Random(bytes.u64(0));
                for (long i = bytes.u64(0); i < bytes.u64(8); i++) {
                    state.put(key((int) i), value(random));
                }
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** All members run in this JVM. Each size gets at least one period of snapshots under Raft. */
    private static void cluster(String protocol, Path directory, int port, int keys) throws Exception {
        boolean raft = protocol.equals("raft");
        int members = raft ? 3 : 4;
        Map<String, String> settings = Map.of(
                "groups", "values",
                "jvm.heap", "3072MiB",
                "pbft.rotation-interval", "off",
                "limits.state-bytes", "1200MiB",
                "limits.state-bytes-per-client", "1200MiB");
        new ClusterInit(directory, protocol, members, List.of("127.0.0.1"), port, settings, false).write();
        List<Node> nodes = new ArrayList<>();
        for (int i = 1; i <= members; i++) {
            nodes.add(Concordat.node(directory.resolve("node-" + i))
                    .host("values", Values::new)
                    .start());
        }
        try (ConcordatClient client = ConcordatClient.connect(directory.resolve("client.toml"))) {
            Group group = client.group("values");
            int outstanding = raft ? 500 : 64;
            int writes = keys / (raft ? 3 : 30);
            fill(group, 0, FEW_KEYS);
            microsPerWrite(group, FEW_KEYS, outstanding, writes);
            double few = microsPerWrite(group, FEW_KEYS, outstanding, writes);
            long term = term(nodes);
            fill(group, FEW_KEYS, keys);
            microsPerWrite(group, keys, outstanding, writes / 5);
            double many = microsPerWrite(group, keys, outstanding, raft ? keys : writes);
            System.out.printf(
                    Locale.ROOT,
                    "{\"keys\":%d,\"microsAtFew\":%.1f,\"microsAtMany\":%.1f,\"ratio\":%.2f,\"leaderChanges\":%d}%n",
                    keys,
                    few,
                    many,
                    many / few,
                    term(nodes) - term);
        }
    }

    private static long term(List<Node> nodes) {
        return nodes.stream()
                .mapToLong(node -> node.status("values").term())
                .max()
                .orElseThrow();
    }

    private static void fill(Group group, int from, int to) {
        for (long next = from; next < to; next += 2_000) {
            byte[] command = ByteBuffer.allocate(16)
                    .putLong(next)
                    .putLong(Math.min(to, next + 2_000))
                    .array();
            group.submit(command).join().orThrow();
        }
    }

    private static double microsPerWrite(Group group, int keys, int outstanding, int writes) throws Exception {
        Semaphore room = new Semaphore(outstanding);
        CompletableFuture<Void> failed = new CompletableFuture<>();
        Map<Path, Long> before = cpuOfMembers();
        for (int i = 0; i < writes && !failed.isDone(); i++) {
            room.acquire();
            var unused = group.submit(Bytes.concat(key(RANDOM.nextInt(keys)), value(RANDOM)))
                    .thenAccept(outcome -> outcome.orThrow())
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            failed.completeExceptionally(failure);
                        }
                        room.release();
                    });
        }
        room.acquire(outstanding);
        failed.getNow(null);
        Map<Path, Long> after = cpuOfMembers();
        after.replaceAll((thread, nanos) -> nanos - before.getOrDefault(thread, 0L));
        return after.values().stream().mapToLong(Long::longValue).sum() / 1e3 / writes;
    }

    /** By thread, with the collector and RocksDB, without the JIT compiler and the client. */
    private static Map<Path, Long> cpuOfMembers() throws IOException {
        Map<Path, Long> nanos = new HashMap<>();
        Path caller = Path.of("/proc/thread-self").toRealPath().getFileName();
        try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    String name = Files.readString(thread.resolve("comm"));
                    if (!name.contains("Compiler") && !name.contains("client") && !thread.endsWith(caller)) {
                        nanos.put(
                                thread,
                                Long.valueOf(Files.readString(thread.resolve("schedstat"))
                                        .split(" ", 2)[0]));
                    }
                } catch (IOException ended) {
                    nanos.remove(thread);
                }
            }
        }
        return nanos;
    }
}
