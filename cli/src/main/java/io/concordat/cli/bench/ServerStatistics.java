package io.concordat.cli.bench;

import io.concordat.client.internal.core.ClientCore;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * What the nodes do during a bench. They are asked every second, so the work of a node that is killed or removed
 * meanwhile counts up to its last answer. Thread-safe.
 */
final class ServerStatistics {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final long PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

    private final ClientCore client;
    /** The spans of each node's statuses, one for each of its processes. */
    private final SortedMap<Integer, List<Span>> spans = new TreeMap<>();

    private record Span(StatusReply first, StatusReply last) {}

    /** Asks the nodes for the first time. */
    ServerStatistics(ClientCore client) {
        this.client = client;
        ask(true).join();
    }

    /** Returns after {@code time}, or within a second of {@code over}. The result is how long it has watched. */
    Duration watch(Duration time, BooleanSupplier over) throws InterruptedException {
        long began = System.nanoTime();
        long end = began + time.toNanos();
        while (end - System.nanoTime() > PERIOD_NANOS) {
            TimeUnit.NANOSECONDS.sleep(PERIOD_NANOS);
            if (over.getAsBoolean()) {
                return Duration.ofNanos(System.nanoTime() - began);
            }
            CompletableFuture<Void> unused = ask(false);
        }
        TimeUnit.NANOSECONDS.sleep(end - System.nanoTime());
        return time;
    }

    void finish() {
        ask(false).join();
    }

    /** No node reaches this index, so none computes a hash. */
    private CompletableFuture<Void> ask(boolean first) {
        return CompletableFuture.allOf(client.allMembers().stream()
                .map(node -> client.status(node, Long.MAX_VALUE, Duration.ZERO, STATUS_TIMEOUT)
                        .thenAccept(status -> add(status, first))
                        .exceptionally(unreachable -> null))
                .toArray(CompletableFuture[]::new));
    }

    private synchronized void add(StatusReply status, boolean first) {
        List<Span> own = spans.computeIfAbsent(status.getNode(), node -> new ArrayList<>());
        if (own.isEmpty() || status.getCpuSeconds() < last(own).getCpuSeconds()) {
            own.add(new Span(first ? status : StatusReply.getDefaultInstance(), status));
        } else {
            own.set(own.size() - 1, new Span(own.get(own.size() - 1).first, status));
        }
    }

    private static StatusReply last(List<Span> own) {
        return own.get(own.size() - 1).last;
    }

    synchronized double sum(ToDoubleFunction<StatusReply> counter) {
        return spans.values().stream()
                .flatMap(List::stream)
                .mapToDouble(span -> {
                    double start = counter.applyAsDouble(span.first);
                    double end = counter.applyAsDouble(span.last);
                    return end >= start ? end - start : end;
                })
                .sum();
    }

    private synchronized Stream<StatusReply> newest() {
        return spans.values().stream().map(ServerStatistics::last).toList().stream();
    }

    boolean all(Predicate<StatusReply> fact) {
        return newest().findAny().isPresent() && newest().allMatch(fact);
    }

    double opsPerBatch() {
        double batches = sum(StatusReply::getBatches);
        return batches == 0 ? 0 : sum(StatusReply::getCommands) / batches;
    }

    /** The longest pause of any node, within the last minute. */
    long longestPauseMillis() {
        return newest().mapToLong(StatusReply::getLongestPauseMillis).max().orElse(0);
    }

    /** The median sync time of the last leader. */
    long syncMicrosP50() {
        return newest().filter(status -> status.getLeader() == status.getNode())
                .max(Comparator.comparingLong(StatusReply::getEpoch).thenComparingLong(StatusReply::getTerm))
                .map(StatusReply::getSyncMicrosP50)
                .map(Number::longValue)
                .orElse(0L);
    }
}
