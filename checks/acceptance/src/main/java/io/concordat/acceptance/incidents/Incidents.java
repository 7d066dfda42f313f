package io.concordat.acceptance.incidents;

import io.concordat.api.Query;
import io.concordat.api.TypedGroup;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The client "web" keeps paying, while the client "batch" causes one incident after the other. For each, this prints
 * the series of a metric that has grown most on any member, and whether that is the cause.
 */
public final class Incidents {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 200;
    private static final String TIME = "concordat_calls_seconds_sum";
    private static final String CALLS = "concordat_calls_seconds_count";
    private static final String CALLS_BY_CLIENT = "concordat_calls_by_client_seconds_count";
    private static final String BUSY = "concordat_executing_seconds_total";
    private static final String CUSTOMER = "private-customer";
    /** More than the cache of the stores holds. */
    private static final int FILES = 12_000;

    private final String group;
    private final int basePort;
    private final TypedGroup<Shop.Request, Object> web;
    private final TypedGroup<Shop.Request, Object> batch;
    private int number;

    /** {@code cause} is a label of the series that should grow most. */
    private record Incident(String name, String metric, String cause) {}

    private Incidents(String group, int basePort, ConcordatClient web, ConcordatClient batch) {
        this.group = group;
        this.basePort = basePort;
        this.web = web.group(group, Shop.CODEC);
        this.batch = batch.group(group, Shop.CODEC);
    }

    /** Takes the cluster's directory and its base port. */
    public static void main(String[] args) throws Exception {
        String cluster = Files.readString(Path.of(args[0], "cluster.toml"));
        int port = Integer.parseInt(args[1]);
        try (ConcordatAdmin admin =
                        ConcordatAdmin.connect(Path.of(args[0], "admin.toml")).within(PATIENCE);
                ConcordatClient web =
                        ConcordatClient.connectWithText(admin.addUnrestrictedClient("web"), cluster, PATIENCE);
                ConcordatClient batch =
                        ConcordatClient.connectWithText(admin.addUnrestrictedClient("batch"), cluster, PATIENCE)) {
            Incidents inHeap = new Incidents("shop", port, web, batch);
            inHeap.leak("concordat_map_heap_entries", () -> {});
            Incidents onDisk = new Incidents("warehouse", port, web, batch);
            // A store writes a file after 16 MiB, or for a snapshot.
            onDisk.leak("concordat_map_disk_bytes", admin::saveSnapshots);
            inHeap.ofRequests();
            onDisk.ofStore(Path.of(args[0], "stall"));
        }
    }

    private void leak(String metric, Runnable flush) throws Exception {
        Map<String, Double> before = scrape(metric);
        web.submit(new Shop.Pay(CUSTOMER, 1)).join();
        send(3_000, () -> new Shop.Browse(number++));
        flush.run();
        report(new Incident("leak-" + group, metric, "map=\"carts\""), before, 0);
    }

    private void ofRequests() throws Exception {
        stage(new Incident("declined", CALLS, "reply=\"Declined\""), 100, () -> new Shop.Pay(CUSTOMER, 500));
        stage(new Incident("flood", CALLS_BY_CLIENT, "client=\"batch\""), 2_000, () -> new Shop.Pay(CUSTOMER, 1));
        stage(new Incident("growing", TIME, "request=\"Order\""), 1, () -> new Shop.Order(1_000 * number++, 1_000));
        stage(new Incident("timers", TIME, "method=\"expire\""), 1, () -> new Shop.Remind(CUSTOMER));
        stage(new Incident("saturated", BUSY, "group=\"shop\""), 32, () -> new Shop.Report(CUSTOMER, 1));
        stage(new Incident("scan", TIME, "request=\"Report\""), 1, () -> new Shop.Report(CUSTOMER, 30));
    }

    private void ofStore(Path stall) throws Exception {
        for (int first = 0; first < FILES; first += 100) {
            batch.submit(new Shop.Attach(first, 100)).join();
        }
        stage(new Incident("cache", TIME, "request=\"Fetch\""), 4, () -> new Shop.Fetch(number++, FILES));
        Files.createFile(stall);
        stage(new Incident("stall", TIME, "method=\"store.write\""), 1, () -> new Shop.Attach(10 * number++, 10));
    }

    private void stage(Incident incident, int atOnce, Supplier<Shop.Request> requests) throws Exception {
        Map<String, Double> before = scrape(incident.metric);
        long began = System.nanoTime();
        while (System.nanoTime() - began < TimeUnit.SECONDS.toNanos(3)) {
            CompletableFuture<?> payment = web.submit(new Shop.Pay(CUSTOMER, 1));
            send(atOnce, requests);
            payment.join();
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        report(incident, before, seconds);
    }

    private void send(int count, Supplier<Shop.Request> requests) {
        Stream.generate(requests)
                .limit(count)
                .map(request -> request instanceof Query.Returning ? batch.query(request) : batch.submit(request))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Sizes are measured and new series appear only now and then. So this waits until the cause has grown at all. */
    private void report(Incident incident, Map<String, Double> before, double seconds) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        Map<String, Double> growth = growth(incident.metric, before);
        while (growth.keySet().stream().noneMatch(series -> series.contains(incident.cause))
                && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL_MILLIS);
            growth = growth(incident.metric, before);
        }
        Map.Entry<String, Double> top =
                growth.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(Map.entry("nothing", 0.0));
        boolean named = top.getKey().contains(incident.cause);
        System.out.println(incident.name + " " + top.getValue() + " " + seconds + " " + named + " " + top.getKey());
    }

    /** Only the series that have grown. */
    private Map<String, Double> growth(String metric, Map<String, Double> before) throws IOException {
        Map<String, Double> growth = scrape(metric);
        growth.replaceAll((series, value) -> value - before.getOrDefault(series, 0.0));
        growth.values().removeIf(grown -> grown <= 0);
        return growth;
    }

    private Map<String, Double> scrape(String metric) throws IOException {
        Map<String, Double> values = new TreeMap<>();
        for (int member = 0; member < 3; member++) {
            URI address = URI.create("http://127.0.0.1:" + (basePort + 10 * member + 2) + "/metrics");
            try (InputStream in = address.toURL().openStream()) {
                new String(in.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.startsWith(metric + "{"))
                        .forEach(line -> {
                            int space = line.lastIndexOf(' ');
                            values.put(line.substring(0, space), Double.valueOf(line.substring(space + 1)));
                        });
            }
        }
        return values;
    }
}
