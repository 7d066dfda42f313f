package io.concordat.benchmark.turns;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * All results as bars: a block for each metric, a column for each point, a row for each system. Each column of a block
 * has its own scale from zero, because the rates of the points differ a hundredfold.
 */
final class Plot {
    private static final int MARGIN = 16;
    private static final int NAMES = 215;
    private static final int COLUMN = 200;
    private static final int LETTER = 7;
    private static final int LONGEST_BAR = 92;
    private static final int ROW = 16;
    private static final int NARROWEST = 860;

    private final Results results;
    private final String reference;
    private final List<String> systems;
    private final int columnWidth;
    private final StringBuilder shapes = new StringBuilder();
    private int y;

    Plot(Results results, String reference) {
        this.results = results;
        this.reference = reference;
        this.systems = results.systems();
        this.columnWidth = results.points().stream()
                .mapToInt(point -> LETTER * point.label().length())
                .reduce(COLUMN, Math::max);
    }

    String svg() {
        y = 26;
        text(MARGIN, y, "font-size='16' font-weight='bold'", results.suite().title + ", with all systems in turns");
        for (String part : results.machine().split("; ", -1)) {
            y += ROW;
            text(MARGIN, y, "font-size='11' fill='#555'", part);
        }
        block("Operations per second, and the ratio to " + reference + ". Longer is better.", Turn::rate, true);
        block("99th percentile of the latency, in ms. Shorter is better.", turn -> turn.p99Micros() / 1_000, false);
        block("CPU time of all nodes for one operation, in µs. Shorter is better.", Turn::nodesMicros, false);
        heading("Resident memory of one node at the end, in MiB. Shorter is better.");
        column(0, results::residentMib, system -> "");
        y += systems.size() * ROW;
        return String.format(
                Locale.ROOT,
                """
                <svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'
                    font-family='sans-serif' font-size='12'>
                <rect width='%1$d' height='%2$d' fill='white'/>
                %3$s</svg>
                """,
                Math.max(NARROWEST, left(results.points().size())),
                y + MARGIN,
                shapes);
    }

    private void block(String title, ToDoubleFunction<Turn> metric, boolean withRatios) {
        heading(title);
        y += ROW;
        List<Point> points = results.points();
        for (int column = 0; column < points.size(); column++) {
            Point point = points.get(column);
            text(left(column), y - 4, "fill='#555'", point.label());
            column(
                    column,
                    system -> results.median(system, point, metric),
                    system -> withRatios ? ratio(system, point) : "");
        }
        y += systems.size() * ROW;
    }

    private String ratio(String system, Point point) {
        double ratio = Results.median(Arrays.stream(results.ratios(system, reference, point)));
        return system.equals(reference) || Double.isNaN(ratio) ? "" : String.format(Locale.ROOT, " (%.2f)", ratio);
    }

    private void heading(String title) {
        y += 28;
        text(MARGIN, y, "font-size='13' font-weight='bold'", title);
        y += 8;
    }

    private void column(int column, ToDoubleFunction<String> value, Function<String, String> remark) {
        double most =
                systems.stream().mapToDouble(value).filter(Double::isFinite).reduce(Double.MIN_VALUE, Math::max);
        int top = y;
        for (String system : systems) {
            if (column == 0) {
                text(left(0) - 8, top + 11, "text-anchor='end'", system);
            }
            double shown = value.applyAsDouble(system);
            if (Double.isFinite(shown)) {
                int length = (int) Math.max(1, Math.round(LONGEST_BAR * shown / most));
                shapes.append(String.format(
                        Locale.ROOT,
                        "<rect x='%d' y='%d' width='%d' height='13' fill='%s'/>\n",
                        left(column),
                        top,
                        length,
                        colour(system)));
                String number = String.format(Locale.ROOT, shown < 100 ? "%.1f" : "%,.0f", shown);
                text(left(column) + length + 4, top + 11, "", number + remark.apply(system));
            }
            top += ROW;
        }
    }

    private int left(int column) {
        return MARGIN + NAMES + column * columnWidth;
    }

    /** Distinct also for readers with a colour deficiency. */
    private static String colour(String system) {
        return switch (Contender.familyOf(system)) {
            case CONCORDAT -> "#0072b2";
            case YARDSTICK -> "#999999";
            case PEER -> "#e69f00";
        };
    }

    private void text(int x, int baseline, String attributes, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
        shapes.append(
                String.format(Locale.ROOT, "<text x='%d' y='%d' %s>%s</text>\n", x, baseline, attributes, escaped));
    }
}
