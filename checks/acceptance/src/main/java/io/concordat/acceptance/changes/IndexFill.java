package io.concordat.acceptance.changes;

import example.Scheduler;
import example.SchedulerV2;
import io.concordat.Concordat;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;

/** The members and the client of {@code index-fills.sh}. */
public final class IndexFill {
    private static final Instant FAR = Instant.parse("2200-01-01T00:00:00Z");
    private static final Scheduler.CountPayload COUNT = new Scheduler.CountPayload("mail");

    private final TypedGroup<Scheduler.Request, Object> jobs;
    private long submitted;

    private IndexFill(TypedGroup<Scheduler.Request, Object> jobs) {
        this.jobs = jobs;
    }

    /** {@code member NODE-DIRECTORY}, or {@code load CLUSTER-DIRECTORY JOBS}. */
    public static void main(String[] args) throws Exception {
        if (args[0].equals("member")) {
            Concordat.node(Path.of(args[1]))
                    .host("jobs", Scheduler::new)
                    .host("jobs", SchedulerV2::new)
                    .start();
            Thread.currentThread().join();
        }
        try (ConcordatClient client = ConcordatClient.connect(Path.of(args[1], "client.toml"))) {
            new IndexFill(client.group("jobs", Scheduler.CODEC).within(Duration.ofMinutes(2)))
                    .run(Path.of(args[1], "leader"), Long.parseLong(args[2]));
        }
    }

    /** The script writes the pid of the leader into {@code leader} before it upgrades. */
    private void run(Path leader, long first) throws Exception {
        while (submitted < first) {
            submit(1_000);
        }
        System.out.println("filled");
        while (!hasVersionTwo()) {
            submit(10);
        }
        boolean fillingAtKill = jobs.call(COUNT).get().isEmpty();
        ProcessHandle.of(Long.parseLong(Files.readString(leader).strip()))
                .orElseThrow()
                .destroyForcibly();
        long killed = System.nanoTime();
        long whileFilling = 0;
        for (; jobs.call(COUNT).get().isEmpty(); whileFilling += 10) {
            submit(10);
        }
        System.out.println("{\"submitted\":" + submitted + ",\"indexed\":"
                + jobs.call(COUNT).get().orElseThrow()
                + ",\"fillingAtKill\":" + fillingAtKill + ",\"submittedAfterKillWhileFilling\":" + whileFilling
                + ",\"millisFromKill\":" + (System.nanoTime() - killed) / 1_000_000 + "}");
    }

    private boolean hasVersionTwo() throws InterruptedException {
        try {
            jobs.call(COUNT).get();
            return true;
        } catch (ExecutionException tooEarly) {
            return false;
        }
    }

    private void submit(int count) {
        List<CompletableFuture<Scheduler.Reply>> sent = LongStream.range(submitted, submitted + count)
                .mapToObj(id -> jobs.call(new Scheduler.Submit("r" + id, "acme", "mail", FAR, Optional.empty())))
                .toList();
        sent.forEach(CompletableFuture::join);
        submitted += count;
    }
}
