package example;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import io.concordat.records.RecordMachine;
import io.concordat.services.lock.Election;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/**
 * Analytics workers share the shards of a stream. One elected planner assigns shards to workers that are alive. A
 * worker reads its shards and stores sums together with how far it has read. Both are accepted only from the current
 * owner, so that every event counts once, also when a worker was paused and continues later.
 *
 * <p>Here a shard is a text file with one number in a line. It could be a partition of an existing stream system.
 */
public final class Shards extends RecordMachine<Shards.Request> {
    public static final Codec.Pair<Request, Object> CODEC = RecordCodec.calls(Request.class);
    private static final long ALIVE_NANOS = Duration.ofSeconds(2).toNanos();

    /** What can be asked. */
    public sealed interface Request {
        /** A worker is alive. */
        record Alive(String worker) implements Request, Command.Returning<Reply> {}

        /** {@code fence} of the planner's leadership: a planner that was replaced can change nothing. */
        record Assign(long fence, int shard, String worker) implements Request, Command.Returning<Reply> {}

        /**
         * Under the assignment {@code epoch}, the worker has read up to {@code position}.
         *
         * @param sum the sum of all events before {@code position}. Increments would count events twice when reports
         *     overlap, as those of a paused worker and of its replacement with the same name do
         */
        record Progress(int shard, long epoch, long position, long sum) implements Request, Command.Returning<Reply> {}

        record Status() implements Request, Query.Returning<Reply> {}
    }

    /** One shard: owner, the number of its assignment, how far it was read, and the sum so far. */
    public record Shard(String worker, long epoch, long position, long sum) {}

    /** What is answered: {@code accepted}, the shards, and the workers that are alive. */
    public record Reply(boolean accepted, TreeMap<Integer, Shard> shards, List<String> workers) {}

    private StateMap<Shard> shards;
    private StateMap<Long> alive;
    private StateMap<Long> fences;

    public Shards() {
        super(CODEC);
    }

    @Override
    protected void open(KeyedState state, Handlers on) {
        shards = new StateMap<>(state, "shards", RecordCodec.of(Shard.class));
        alive = new StateMap<>(state, "alive", RecordCodec.of(Long.class));
        fences = new StateMap<>(state, "fences", RecordCodec.of(Long.class));
        on.command(Request.Alive.class, (worker, context) -> {
            alive.put(worker.worker(), context.clusterNanos() + ALIVE_NANOS);
            return reply(true, context.clusterNanos());
        });
        on.command(Request.Assign.class, (assign, context) -> reply(changeOwner(assign), context.clusterNanos()));
        on.command(Request.Progress.class, (done, context) -> reply(advance(done), context.clusterNanos()));
        on.query(Request.Status.class, (status, context) -> reply(true, context.clusterNanos()));
    }

    private boolean changeOwner(Request.Assign assign) {
        if (assign.fence() < fences.getOrDefault("planner", 0L)) {
            return false;
        }
        fences.put("planner", assign.fence());
        Shard old = shards.getOrDefault(key(assign.shard()), new Shard("", 0, 0, 0));
        shards.put(key(assign.shard()), new Shard(assign.worker(), old.epoch() + 1, old.position(), old.sum()));
        return true;
    }

    private boolean advance(Request.Progress done) {
        Shard shard = shards.get(key(done.shard()));
        if (shard == null || shard.epoch() != done.epoch() || shard.position() >= done.position()) {
            return false;
        }
        shards.put(key(done.shard()), new Shard(shard.worker(), shard.epoch(), done.position(), done.sum()));
        return true;
    }

    private Reply reply(boolean accepted, long now) {
        TreeMap<Integer, Shard> all = new TreeMap<>();
        shards.forEach("", (shard, state) -> all.put(Integer.valueOf(shard), state));
        List<String> workers = new ArrayList<>();
        alive.forEach("", (worker, until) -> {
            if (until > now) {
                workers.add(worker);
            }
        });
        return new Reply(accepted, all, workers);
    }

    private static String key(int shard) {
        return Integer.toString(shard);
    }

    /** The planner's work: moves the shards of dead workers, and evens out the others. */
    static void plan(TypedGroup<Request, Object> board, int shards, HeldLock leadership) throws InterruptedException {
        while (leadership.isHeld()) {
            try {
                assign(board, shards, leadership.fence());
            } catch (ExecutionException e) {
                System.out.println("the planner tries again after " + e.getCause());
            }
            Thread.sleep(100);
        }
    }

    private static void assign(TypedGroup<Request, Object> board, int shards, long fence)
            throws ExecutionException, InterruptedException {
        Reply now = board.call(new Request.Status()).get();
        for (int shard = 0; shard < shards && !now.workers().isEmpty(); shard++) {
            Shard known = now.shards().get(shard);
            String best = now.workers().get(shard % now.workers().size());
            if (known == null || !known.worker().equals(best)) {
                board.call(new Request.Assign(fence, shard, best)).get();
            }
        }
    }

    /** A worker's work until it is interrupted: a few lines of each of its shards at a time. */
    static void work(TypedGroup<Request, Object> board, String name, List<Path> files)
            throws IOException, InterruptedException {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                read(board, name, files);
            } catch (ExecutionException e) {
                // An unknown outcome does no harm: the next round begins at the stored position.
                System.out.println(name + " tries again after " + e.getCause());
            }
            Thread.sleep(20);
        }
    }

    private static void read(TypedGroup<Request, Object> board, String name, List<Path> files)
            throws IOException, ExecutionException, InterruptedException {
        Reply now = board.call(new Request.Alive(name)).get();
        for (int number : now.shards().keySet()) {
            Shard shard = now.shards().get(number);
            List<String> lines = Files.readAllLines(files.get(number));
            int from = (int) shard.position();
            int to = Math.min(lines.size(), from + 50);
            if (shard.worker().equals(name) && from < to) {
                long more = lines.subList(from, to).stream()
                        .mapToLong(Long::parseLong)
                        .sum();
                board.call(new Request.Progress(number, shard.epoch(), to, shard.sum() + more))
                        .get();
            }
        }
    }

    /** Four shards of 1,000 events and three workers, of which one dies. The sums are right all the same. */
    public static void main(String[] args) throws Exception {
        List<Path> files = new ArrayList<>();
        for (int shard = 0; shard < 4; shard++) {
            Path file = Files.createTempFile("shard-" + shard + "-", ".txt");
            file.toFile().deleteOnExit();
            files.add(Files.writeString(file, "1\n".repeat(1_000)));
        }
        try (TestCluster cluster = TestCluster.raft(3)
                        .services("lock")
                        .host("shards", Shards::new)
                        .start();
                LockClient locks = LockClient.of(cluster.group("main"), LockOptions.DEFAULTS)) {
            TypedGroup<Request, Object> board = cluster.group("shards", CODEC);
            List<Thread> workers = new ArrayList<>();
            List<Election> planners = new ArrayList<>();
            for (String name : List.of("ann", "ben", "cem")) {
                planners.add(Election.join(locks, "planner", leadership -> plan(board, files.size(), leadership)));
                Thread worker = new Thread(() -> {
                    try {
                        work(board, name, files);
                    } catch (InterruptedException | ClosedByInterruptException e) {
                        System.out.println(name + " has stopped");
                    } catch (IOException e) {
                        System.out.println(name + " has failed: " + e);
                    }
                });
                worker.start();
                workers.add(worker);
            }
            Thread.sleep(500);
            workers.get(0).interrupt();
            Reply now;
            do {
                Thread.sleep(500);
                now = board.call(new Request.Status()).get();
                now.shards().forEach((shard, state) -> System.out.println("shard " + shard + ": " + state));
            } while (now.shards().values().stream().mapToLong(Shard::position).sum() < 4_000);
            planners.forEach(Election::close);
            workers.forEach(Thread::interrupt);
            System.out.println("events counted: "
                    + now.shards().values().stream().mapToLong(Shard::sum).sum());
        }
    }
}
