package io.concordat.node.internal.http;

import io.concordat.node.internal.http.SingleRequest.Answer;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.node.internal.meters.DiskSpace;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.text.internal.Logs;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The page for browsers: its files, and the data that it fetches. No answer waits for a disk or a member. */
final class StatusPage implements AutoCloseable {
    private static final Logger LOG = Logs.of(StatusPage.class);

    private final HostedNode node;
    private final Supplier<DiskSpace> measure;
    private final OwnedThreads threads = new OwnedThreads();
    private final ScheduledExecutorService worker =
            Executors.newSingleThreadScheduledExecutor(task -> threads.create("concordat-status-page", task));
    private final MemberPoll poll;
    private final RecentUsage usage;
    private final Map<String, LoadHistory> histories = new ConcurrentHashMap<>();
    private volatile DiskSpace disk;

    StatusPage(HostedNode node, Supplier<DiskSpace> measure) {
        this.node = node;
        this.measure = measure;
        this.poll = new MemberPoll(node, worker);
        this.usage = new RecentUsage(node.usage, System.nanoTime());
        this.disk = measure.get();
    }

    void start() {
        Future<?> unused =
                worker.scheduleWithFixedDelay(this::sample, 0, LoadHistory.STEP_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Null for a path that is not part of the page. */
    @Nullable
    Answer answer(String path) {
        return switch (path) {
            case "/" -> file("index.html", "text/html");
            case "/page.css" -> file("page.css", "text/css");
            case "/page.js" -> file("page.js", "text/javascript");
            case "/page.json" -> new Answer(200, "application/json", overview() + "\n");
            default -> null;
        };
    }

    private static Answer file(String name, String type) {
        try (InputStream in = StatusPage.class.getResourceAsStream("status/" + name)) {
            return in == null
                    ? Answer.text(404, "this build lacks the resource " + name + " of the status page")
                    : new Answer(200, type + "; charset=utf-8", new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String overview() {
        poll.refresh();
        List<MemberReport> all = poll.reports();
        List<MemberReport> shown = all.isEmpty() ? poll.own() : all;
        long now = System.nanoTime();
        Map<String, Object> json = new Overview(node.id(), node.configuration(), shown, histories, disk).toJson(now);
        json.put("usage", usage.toJson(now));
        return Json.of(json);
    }

    private void sample() {
        try {
            List<MemberReport> polled = poll.reports();
            node.metrics().forEach((group, own) -> {
                Map<Integer, StatusReply> others = new HashMap<>();
                for (MemberReport report : polled) {
                    if (report.group().equals(group) && report.status() != null) {
                        others.put(report.node(), report.status());
                    }
                }
                histories.computeIfAbsent(group, name -> new LoadHistory()).add(System.nanoTime(), own, others);
            });
            usage.sample(System.nanoTime());
            disk = measure.get();
        } catch (RuntimeException e) {
            LOG.debug("The plots of the status page lack a sample.", e);
        }
    }

    @Override
    public void close() {
        worker.shutdownNow();
        threads.awaitEnd(Duration.ofSeconds(5));
    }
}
