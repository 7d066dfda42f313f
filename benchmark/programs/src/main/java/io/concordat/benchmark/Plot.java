package io.concordat.benchmark;

import io.concordat.benchmark.Results.Summary;
import java.util.List;
import java.util.Locale;

/** The warm rates as bars. Each point has its own scale, because the rates of the points differ a hundredfold. */
final class Plot {
    private static final int WIDTH = 860;
    private static final int MARGIN = 16;
    private static final int BARS_LEFT = 140;
    private static final int LONGEST_BAR = 470;
    private static final int BARS_TOP = 88;
    private static final int ROW = 20;
    private static final int GAP = 16;
    private static final int LEGEND_ENTRY = 240;
    /** Distinct also for readers with a colour deficiency. */
    private static final List<String> COLOURS = List.of("#0072b2", "#56b4e9", "#009e73");

    private static final String PEER_COLOUR = "#e69f00";

    private final Results results;
    private final List<String> systems;
    private final StringBuilder shapes = new StringBuilder();

    Plot(Results results) {
        this.results = results;
        this.systems = results.systems();
    }

    String svg() {
        text(MARGIN, 26, "font-size='16' font-weight='bold'", "Synced writes per second, three nodes, warm");
        text(MARGIN, 45, "fill='#555'", "Longer is better. Each load has its own scale, from zero.");
        for (int i = 0; i < systems.size(); i++) {
            bar(BARS_LEFT + i * LEGEND_ENTRY, 58, 14, systems.get(i));
            text(BARS_LEFT + i * LEGEND_ENTRY + 20, 71, "", systems.get(i));
        }
        int y = BARS_TOP;
        for (String point : results.points()) {
            group(point, y);
            y += systems.size() * ROW + GAP;
        }
        text(MARGIN, y + 6, "font-size='11' fill='#555'", results.machine());
        return String.format(
                Locale.ROOT,
                """
                <svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d'
                    font-family='sans-serif' font-size='13'>
                <rect width='%1$d' height='%2$d' fill='white'/>
                %3$s</svg>
                """,
                WIDTH,
                y + MARGIN,
                shapes);
    }

    private void group(String point, int top) {
        double most = systems.stream()
                .mapToDouble(system -> results.summary(system, point).warm())
                .reduce(1, Math::max);
        text(BARS_LEFT - 10, top + systems.size() * ROW / 2 + 3, "text-anchor='end'", point);
        int y = top;
        for (String system : systems) {
            Summary summary = results.summary(system, point);
            int length = (int) Math.round(LONGEST_BAR * summary.warm() / most);
            String ratio = results.ratio(system, point, Summary::warm);
            bar(BARS_LEFT, y, length, system);
            text(
                    BARS_LEFT + length + 6,
                    y + 13,
                    "",
                    String.format(
                            Locale.ROOT,
                            "%,.0f%s, p99 %.1f ms",
                            summary.warm(),
                            ratio.isEmpty() ? "" : " (" + ratio + "×)",
                            summary.p99Millis()));
            y += ROW;
        }
    }

    private void bar(int x, int y, int length, String system) {
        String colour =
                system.equals(Results.PEER) ? PEER_COLOUR : COLOURS.get(systems.indexOf(system) % COLOURS.size());
        shapes.append(String.format(
                Locale.ROOT, "<rect x='%d' y='%d' width='%d' height='16' fill='%s'/>\n", x, y, length, colour));
    }

    private void text(int x, int y, String attributes, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;");
        shapes.append(String.format(Locale.ROOT, "<text x='%d' y='%d' %s>%s</text>\n", x, y, attributes, escaped));
    }
}
