package io.concordat.acceptance.speed;

import io.concordat.Concordat;
import io.concordat.api.Changes;
import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyedState;
import io.concordat.api.Node;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Right;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;

/** The member and the client of store-restart.sh and store-catches-up.sh. */
public final class StoreRestart {
    private static final String GROUP = "blocks";
    private static final Bytes FILL = Bytes.utf8("fill");
    private static final Bytes KILOBYTE = Bytes.wrap(new byte[1_000]);

    private static final boolean HOLDS_ROLL_FORWARD = Boolean.getBoolean("hold.roll-forward");

    private final AtomicLong rolledForward = new AtomicLong();
    private final AtomicLong executed = new AtomicLong();
    private final AtomicLong repeated = new AtomicLong();
    private final AtomicLong heard = new AtomicLong();
    private final long executedAtStop;

    private StoreRestart(long executedAtStop, long heardAtStop) {
        this.executedAtStop = executedAtStop;
        heard.set(heardAtStop);
    }

    /** Stores each command, or a MiB for {@link #FILL}, and replies with its number. */
    private final class Blocks implements StateMachine {
        private static final Bytes COUNT = Bytes.utf8("count");

        @SuppressWarnings("NullAway.Init") // open() is called first
        private KeyedState state;

        @Override
        public void open(KeyedState opened) {
            state = opened;
        }

        @Override
        public Bytes apply(Command command) {
            Bytes before = state.get(COUNT);
            long count = before == null ? 1 : before.u64(0) + 1;
            Bytes number = new ByteWriter(8).u64(count).toBytes();
            state.put(COUNT, number);
            state.put(number, command.bytes());
            SplittableRandom random = new SplittableRandom(count);
            for (int block = 0; block < 32 && command.bytes().equals(FILL); block++) {
                byte[] value = new byte[32 << 10];
                random.nextBytes(value);
                state.put(new ByteWriter(12).u64(count).u32(block).toBytes(), Bytes.wrap(value));
            }
            if (HOLDS_ROLL_FORWARD) {
                holdRollForward();
            }
            executed.set(count);
            repeated.addAndGet(count <= executedAtStop ? 1 : 0);
            return number;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** Waits for the script's SIGKILL in the middle of the missed epochs. */
    private void holdRollForward() {
        boolean rollsForward = StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith(".RollForward")));
        if (rollsForward && rolledForward.incrementAndGet() == 20) {
            System.out.println("held");
            new CompletableFuture<Void>().join();
        }
    }

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[1]);
        Path client = directory.resolve("client.toml");
        switch (args[0]) {
            case "member" -> new StoreRestart(Long.parseLong(args[2]), Long.parseLong(args[3])).member(directory);
            case "fill" ->
                submit(
                        ConcordatClient.connect(client, directory.resolve("cluster.toml"), Duration.ofMinutes(3)),
                        FILL,
                        sent -> sent < Long.parseLong(args[2]));
            case "write" -> submit(ConcordatClient.connect(client), KILOBYTE, sent -> sent < Long.parseLong(args[2]));
            case "load" -> submit(ConcordatClient.connect(client), KILOBYTE, sent -> !Files.exists(Path.of(args[2])));
            case "steady" ->
                submit(
                        ConcordatClient.connect(client, directory.resolve("cluster.toml"), Duration.ofMinutes(1)),
                        KILOBYTE,
                        sent -> {
                            LockSupport.parkNanos(10_000_000);
                            return !Files.exists(Path.of(args[2]));
                        });
            case "keys" -> addKeys(directory, Path.of(args[2]), Integer.parseInt(args[3]));
            default -> throw new IllegalArgumentException("member, fill, write, load, steady or keys, not " + args[0]);
        }
    }

    /** Prints the figures of its start once it is ready, and at its stop the arguments of the next start. */
    private void member(Path home) throws Exception {
        Node node =
                Concordat.node(home).host(GROUP, Concordat.onDisk(Blocks::new)).start();
        AutoCloseable listener = node.listen(GROUP, heard.get(), new Changes.Listener() {
            @Override
            public void applied(Changes changes) {
                heard.set(changes.index());
            }

            @Override
            public void gap(long index) {
                System.err.println("the listener has a gap up to " + index);
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            // The listener ends first, so it misses the last batches.
            try (node) {
                listener.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            System.out.println("stopped " + executed + " " + heard);
        }));
        while (!node.ready()) {
            Thread.sleep(100);
        }
        System.out.println("{\"executedBefore\":" + executedAtStop + ",\"repeated\":" + repeated + ",\"readyMillis\":"
                + ManagementFactory.getRuntimeMXBean().getUptime() + "}");
        Thread.currentThread().join();
    }

    /** One every five seconds, until the file {@code enough} exists. */
    private static void addKeys(Path directory, Path enough, int most) throws InterruptedException {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            long began = System.currentTimeMillis();
            for (int i = 0; i < most && !Files.exists(enough); i++) {
                Thread.sleep(Math.max(0, began + 5_000L * i - System.currentTimeMillis()));
                admin.addClient("key-" + began + "-" + i, List.of(Right.read(GROUP, "")));
            }
        }
    }

    /** Throws if a call fails, or if a command is not executed exactly once. Prints the number of calls. */
    private static void submit(ConcordatClient client, Bytes command, LongPredicate more) throws Exception {
        try (client) {
            Group group = client.group(GROUP);
            Deque<CompletableFuture<Outcome>> open = new ArrayDeque<>();
            long number = group.submit(command).get().orThrow().u64(0);
            long sent = 1;
            while (more.test(sent) || !open.isEmpty()) {
                for (; open.size() < (command.equals(FILL) ? 4 : 48) && more.test(sent); sent++) {
                    open.add(group.submit(command));
                }
                if (!open.isEmpty() && open.remove().get().orThrow().u64(0) != ++number) {
                    throw new IllegalStateException("command " + number + " has got another number");
                }
            }
            System.out.println(sent);
        }
    }
}
