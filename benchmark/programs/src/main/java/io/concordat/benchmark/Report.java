package io.concordat.benchmark;

import io.concordat.benchmark.Results.Summary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Writes table.markdown and plot.svg beside the file of results that its argument names, and prints the table. */
public final class Report {
    private Report() {}

    public static void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        Results results;
        try {
            results = Results.read(file);
        } catch (IOException e) {
            System.err.println("benchmark: " + file + " cannot be read: " + e.getMessage());
            System.exit(1);
            return;
        }
        String table = table(results);
        Files.writeString(file.resolveSibling("table.markdown"), table);
        Files.writeString(file.resolveSibling("plot.svg"), new Plot(results).svg());
        System.out.print(table);
    }

    private static String table(Results results) {
        StringBuilder out = new StringBuilder(results.machine()).append("\n\n");
        out.append("| load | system | early, per second | ratio | warm, per second | ratio | warm p99, ms |\n");
        out.append("|---|---|--:|--:|--:|--:|--:|\n");
        for (String point : results.points()) {
            for (String system : results.systems()) {
                Summary summary = results.summary(system, point);
                out.append(String.format(
                        Locale.ROOT,
                        "| %s | %s | %,.0f | %s | %,.0f | %s | %.1f |\n",
                        point,
                        system,
                        summary.early(),
                        results.ratio(system, point, Summary::early),
                        summary.warm(),
                        results.ratio(system, point, Summary::warm),
                        summary.p99Millis()));
            }
        }
        out.append("\n| system | resident memory of a node at the end, MiB |\n|---|--:|\n");
        for (String system : results.systems()) {
            results.residentMib(system)
                    .ifPresent(mib -> out.append(String.format(Locale.ROOT, "| %s | %,.0f |\n", system, mib)));
        }
        if (results.failed() > 0) {
            out.append("\n").append(results.failed()).append(" operations failed, and are not in the rates.\n");
        }
        return out.toString();
    }
}
