package io.concordat.benchmark.turns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * Writes table.markdown and plot.svg next to a file of results, and prints the table. Arguments: that file, and
 * optionally the system to which the ratios refer.
 */
public final class Report {
    private final Results results;
    private final String reference;
    private final StringBuilder text = new StringBuilder();

    private Report(Results results, String reference) {
        this.results = results;
        this.reference = reference;
    }

    public static void main(String[] arguments) {
        Path file = Path.of(arguments[0]);
        try {
            Results results = Results.read(file);
            String reference = arguments.length > 1
                    ? Contender.ofOption(arguments[1]).label
                    : results.systems().get(0);
            if (!results.systems().contains(reference)) {
                throw new IOException("it has no results of " + reference);
            }
            String table = new Report(results, reference).table();
            Files.writeString(file.resolveSibling("table.markdown"), table);
            Files.writeString(file.resolveSibling("plot.svg"), new Plot(results, reference).svg());
            System.out.print(table);
        } catch (IOException e) {
            System.err.println("benchmark: there is no report of " + file + ": " + e.getMessage());
            System.exit(1);
        }
    }

    private String table() {
        line(results.suite().title + ".");
        line(results.machine() + ".");
        line("Medians of " + results.passes() + " passes, after " + results.warmUps() + " to warm up. A ratio compares"
                + " the rate with that of " + reference + " in the same pass.");
        if (results.delayedPasses() > 0) {
            line("The loads with delays followed, each in up to " + results.delayedPasses() + " passes.");
        }
        line("During a turn, the other systems took " + number(results.median(Turn::othersPercent), 0)
                + " % of the cores.");
        results.droppedOut().forEach((system, reason) -> line(system + " has dropped out: " + reason + "."));
        line("");
        line("| load | system | per second | ratio | its range | p99, ms | nodes' CPU, µs | client's CPU, µs |");
        line("|---|---|--:|--:|--:|--:|--:|--:|");
        for (Point point : results.points()) {
            results.systems().stream()
                    .filter(system -> !results.of(system, point).isEmpty())
                    .forEach(system -> row(point, system));
        }
        if (!results.pointsWithArrivals().isEmpty()) {
            latencies();
        }
        if (results.suite() == Suite.PAYMENTS) {
            deliveriesAndAudits();
        }
        line("");
        line("| system | resident memory of a node at the end, MiB | failed commands |");
        line("|---|--:|--:|");
        for (String system : results.systems()) {
            cells(system, number(results.residentMib(system), 0), number((double) results.failed(system), 0));
        }
        return text.toString();
    }

    private void deliveriesAndAudits() {
        line("");
        line("| load | system | messages delivered per second | CPU of nodes and callers, µs |");
        line("|---|---|--:|--:|");
        for (Point point : results.points()) {
            for (String system : results.systems()) {
                cells(
                        point.label(),
                        system,
                        number(results.median(system, point, Turn::deliveryRate), 0),
                        number(results.median(system, point, turn -> turn.nodesMicros() + turn.clientMicros()), 1));
            }
        }
        line("");
        for (String system : results.systems()) {
            Long transfers = results.audited().get(system);
            if (transfers == null) {
                line(system + " has not passed the audit.");
            } else {
                line(system + " has booked and delivered all " + number(transfers.doubleValue(), 0) + " transfers.");
            }
        }
    }

    private void latencies() {
        line("");
        line("| random arrivals | system | per second | median, ms | p99, ms |");
        line("|---|---|--:|--:|--:|");
        for (Point point : results.pointsWithArrivals()) {
            latency(point, LatencyLimit.LABEL, "");
            for (String system : results.systems()) {
                latency(point, system, number(results.median(system, point, Turn::rate), 0));
            }
        }
    }

    private void latency(Point point, String system, String rate) {
        if (results.of(system, point).isEmpty()) {
            return;
        }
        cells(
                point.label(),
                system,
                rate,
                number(results.median(system, point, Turn::medianMicros) / 1_000, 2),
                number(results.median(system, point, Turn::p99Micros) / 1_000, 2));
    }

    private void row(Point point, String system) {
        double[] ratios = results.ratios(system, reference, point);
        double clientMicros = results.median(system, point, Turn::clientMicros);
        boolean compared = ratios.length > 0 && !system.equals(reference);
        cells(
                point.label(),
                system,
                number(results.median(system, point, Turn::rate), 0),
                ratios.length > 0 ? number(Results.median(Arrays.stream(ratios)), 2) : "",
                compared ? number(ratios[0], 2) + " to " + number(ratios[ratios.length - 1], 2) : "",
                number(results.median(system, point, Turn::p99Micros) / 1_000, 1),
                number(results.median(system, point, Turn::nodesMicros), 1),
                results.suite().embeds() && clientMicros == 0 ? "" : number(clientMicros, 1));
    }

    private void cells(String... cells) {
        line("| " + String.join(" | ", cells) + " |");
    }

    private void line(String line) {
        text.append(line).append('\n');
    }

    private static String number(double value, int decimals) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%,." + decimals + "f", value) : "?";
    }
}
