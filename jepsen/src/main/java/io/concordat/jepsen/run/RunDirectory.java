package io.concordat.jepsen.run;

import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.history.Edn;
import io.concordat.jepsen.history.Edn.Keyword;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.HistoryWriter;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.node.Json;
import io.concordat.storage.DurableFiles;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of a finished run. */
public final class RunDirectory {
    private RunDirectory() {}

    /** Writes history, results, report and logs. The cluster's own directory is kept unless the run is valid. */
    public static void write(RunResult result) throws IOException {
        Path directory = result.plan().directory();
        writeHistory(result, directory.resolve("history.edn"));
        Files.writeString(directory.resolve("report.html"), ReportPage.of(result));
        Files.writeString(directory.resolve("results.edn"), Edn.write(withKeywords(result.summary())) + "\n");
        Files.writeString(directory.resolve("results.json"), Json.of(result.summary()) + "\n");
        Path cluster = directory.resolve("cluster");
        for (int node = 1; node <= result.plan().nodes(); node++) {
            Path log = cluster.resolve(TestedCluster.node(node)).resolve("node.log");
            if (Files.exists(log)) {
                Files.copy(log, directory.resolve("node-" + node + ".log"), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        if (result.reasons().isEmpty()) {
            DurableFiles.deleteTree(cluster);
        }
    }

    private record Marker(FaultSpan fault, String change, long nanos) {}

    /** Events and markers of faults, in the order of time. */
    private static void writeHistory(RunResult result, Path file) throws IOException {
        ArrayDeque<Marker> markers = result.faults().stream()
                .flatMap(f -> Stream.of(new Marker(f, "start", f.from()), new Marker(f, "stop", f.to())))
                .sorted(Comparator.comparingLong(Marker::nanos))
                .collect(Collectors.toCollection(ArrayDeque::new));
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            HistoryWriter writer = new HistoryWriter(out);
            for (HistoryEvent event : result.history()) {
                write(writer, markers, event.nanos());
                writer.write(event);
            }
            write(writer, markers, Long.MAX_VALUE);
        }
    }

    private static void write(HistoryWriter writer, ArrayDeque<Marker> markers, long until) throws IOException {
        while (!markers.isEmpty() && markers.element().nanos() <= until) {
            Marker next = markers.remove();
            writer.marker(
                    next.change() + "-" + next.fault().nemesis(), next.fault().target(), next.nanos());
        }
    }

    /** As Jepsen writes results. */
    private static @Nullable Object withKeywords(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> renamed = new LinkedHashMap<>();
            map.forEach((key, inner) -> renamed.put(
                    Keyword.of("valid".equals(key) ? "valid?" : String.valueOf(key)),
                    "unknown".equals(inner) ? Keyword.of("unknown") : withKeywords(inner)));
            return renamed;
        }
        return value;
    }
}
