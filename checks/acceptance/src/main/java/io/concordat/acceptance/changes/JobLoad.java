package io.concordat.acceptance.changes;

import io.concordat.api.Command;
import io.concordat.api.TypedGroup;
import io.concordat.records.RecordCodec;
import io.concordat.remote.ConcordatClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adds jobs to the tutorial's queue until the file {@code over} appears, and then takes them all. It prints each
 * reply, and fails if a command gets none. The tutorial is a project of its own, so its records are repeated here.
 */
public final class JobLoad {
    private static final int AT_ONCE = 16;
    private static final long PAUSE_NANOS = 50_000_000;

    public sealed interface Request {}

    public record Add(String task) implements Request, Command.Returning<Job> {}

    public record Take() implements Request, Command.Returning<Optional<Job>> {}

    public record Job(long number, String task) {}

    private JobLoad() {}

    /** {@code args[0]}: the directory of the cluster. */
    public static void main(String[] args) throws Exception {
        try (ConcordatClient client = ConcordatClient.connect(Path.of(args[0], "client.toml"))) {
            TypedGroup<Request, Object> queue =
                    client.group("jobs", RecordCodec.calls(Request.class)).within(Duration.ofMinutes(2));
            for (int sent = 0; Files.notExists(Path.of(args[0], "over")); sent += AT_ONCE) {
                print("added", IntStream.range(sent, sent + AT_ONCE).mapToObj(task -> queue.call(
                                new Add("load-" + task))
                        .thenApply(Optional::of)));
                LockSupport.parkNanos(PAUSE_NANOS);
            }
            int taken;
            do {
                taken = print(
                        "taken", Stream.generate(() -> queue.call(new Take())).limit(AT_ONCE));
            } while (taken > 0);
        }
    }

    /** Returns the number of jobs in the replies. */
    private static int print(String verb, Stream<CompletableFuture<Optional<Job>>> commands) {
        List<CompletableFuture<Optional<Job>>> sent = commands.toList();
        List<Job> jobs = sent.stream().flatMap(reply -> reply.join().stream()).toList();
        jobs.forEach(job -> System.out.println(verb + " " + job.number() + " " + job.task()));
        return jobs.size();
    }
}
