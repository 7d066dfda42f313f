package io.concordat.jepsen.run;

import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.Model;
import io.concordat.node.internal.json.Json;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The files of a finished run. */
public final class RunDirectory {
    private RunDirectory() {}

    /** Writes history, results, report and logs. The cluster's own directory is kept unless the run is valid. */
    public static void write(RunResult result) throws IOException {
        write(result, null);
    }

    /** As above. The history also records how {@code model} begins, so that a later check need not guess. */
    public static void write(RunResult result, @Nullable Model<?> model) throws IOException {
        Path directory = result.plan().directory();
        try (BufferedWriter out = Files.newBufferedWriter(directory.resolve("history.edn"))) {
            new RunHistory(result.history(), result.faults()).write(out, model);
        }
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
