package io.concordat.acceptance.reports;

import io.concordat.api.TypedGroup;
import io.concordat.change.Right;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Makes 100 deposits a second, while a key that may only read asks for one report after the other. */
public final class ReportLoad {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int ACCOUNTS = 100_000;
    private static final int OPENED_AT_ONCE = 2_000;
    private static final long WRITE_EVERY_NANOS = 10_000_000;
    private static final long REPORT_MILLIS = 5_500;
    private static final Duration TOO_SHORT = Duration.ofSeconds(6);

    private final TypedGroup<Books.Request, Object> writer;
    private final TypedGroup<Books.Request, Object> reader;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();

    private record Reports(int right, int timedOut) {}

    private ReportLoad(ConcordatClient writer, ConcordatClient reader) {
        this.writer = writer.group("books", Books.CODEC);
        this.reader = reader.group("books", Books.CODEC);
    }

    /** Takes the cluster's directory. Runs a phase for each line of input: its name, its kind, and its rounds. */
    public static void main(String[] args) throws Exception {
        String cluster = Files.readString(Path.of(args[0], "cluster.toml"));
        try (ConcordatAdmin admin =
                        ConcordatAdmin.connect(Path.of(args[0], "admin.toml")).within(PATIENCE);
                ConcordatClient reader = ConcordatClient.connectWithText(
                        admin.addClient("reports", List.of(Right.read("books", ""))), cluster, PATIENCE);
                ConcordatClient writer = ConcordatClient.connect(Path.of(args[0], "client.toml"))) {
            ReportLoad load = new ReportLoad(writer, reader);
            for (int first = 0; first < ACCOUNTS; first += OPENED_AT_ONCE) {
                load.writer
                        .within(PATIENCE)
                        .call(new Books.Open(first, OPENED_AT_ONCE))
                        .join();
            }
            BufferedReader phases = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = phases.readLine(); line != null; line = phases.readLine()) {
                String[] words = line.split(" ", -1);
                load.phase(words[0], words[1], Integer.parseInt(words[2]));
            }
        }
    }

    private void phase(String name, String kind, int rounds) throws InterruptedException {
        CompletableFuture<Reports> reports = kind.equals("none")
                ? new CompletableFuture<Reports>().completeOnTimeout(new Reports(0, 0), 10L * rounds, TimeUnit.SECONDS)
                : CompletableFuture.supplyAsync(() -> report(kind.equals("sleep"), rounds));
        List<CompletableFuture<Long>> writes = new ArrayList<>();
        long before = acknowledged.get();
        for (long due = System.nanoTime(); !reports.isDone(); due += WRITE_EVERY_NANOS) {
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            writes.add(write(due));
        }
        List<Long> millis =
                writes.stream().map(CompletableFuture::join).sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "{\"phase\":\"%s\",\"writes\":%d,\"failed\":%d,\"p99Millis\":%d,\"maxMillis\":%d,"
                        + "\"rightReports\":%d,\"timedOutReports\":%d}%n",
                name,
                millis.size(),
                millis.size() - (acknowledged.get() - before),
                millis.get(millis.size() * 99 / 100),
                millis.get(millis.size() - 1),
                reports.join().right,
                reports.join().timedOut);
    }

    /** Gives the milliseconds since the write was due. */
    private CompletableFuture<Long> write(long due) {
        return writer.call(new Books.Deposit(sent.incrementAndGet() * 7_919 % ACCOUNTS))
                .handle((done, failure) -> {
                    acknowledged.addAndGet(failure == null ? 1 : 0);
                    return (System.nanoTime() - due) / 1_000_000;
                });
    }

    /** Each round has one report that cannot end in time, and one that can. */
    private Reports report(boolean sleeps, int rounds) {
        int right = 0;
        int timedOut = 0;
        for (int round = 0; round < rounds; round++) {
            long began = System.nanoTime();
            try {
                reader.within(TOO_SHORT)
                        .call(new Books.Report(PATIENCE.toMillis(), sleeps))
                        .join();
            } catch (CompletionException e) {
                timedOut += System.nanoTime() - began >= TOO_SHORT.toNanos() ? 1 : 0;
            }
            long least = acknowledged.get();
            long sum = reader.within(PATIENCE)
                    .call(new Books.Report(REPORT_MILLIS, sleeps))
                    .join();
            right += sum >= least && sum <= sent.get() ? 1 : 0;
        }
        return new Reports(right, timedOut);
    }
}
