package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Draws the window that refutes a history: operations as bars, the orders that were tried, the operation left over. */
public final class ViolationPage {
    private static final int MAX_OPERATIONS = 200;
    private static final int MAX_STATES = 10;
    private static final int ROW = 34;
    private static final int LEFT = 90;
    private static final int COLUMN = 46;
    private static final List<String> COLOURS =
            List.of("#1d4ed8", "#b45309", "#7e22ce", "#0f766e", "#be185d", "#4d7c0f");

    private final Window<?> window;
    private final Html out;
    private final List<Attempt> attempts;
    private final List<Operation> shown;
    private final List<Integer> columns;
    private final Map<Long, Integer> rows = new LinkedHashMap<>();

    private ViolationPage(Window<?> window, Html out) {
        this.window = window;
        this.out = out;
        attempts = Attempts.of(window.entries());
        // Old operations without an answer are many, and rarely matter.
        List<Operation> all = window.operations();
        shown = all.subList(Math.max(0, all.size() - MAX_OPERATIONS), all.size());
        TreeSet<Integer> positions = new TreeSet<>();
        for (Operation o : shown) {
            positions.add(o.called());
            if (o.required()) {
                positions.add(o.returned());
            }
            rows.putIfAbsent(o.process(), rows.size());
        }
        columns = new ArrayList<>(positions);
    }

    /** @param title what was checked, such as a file and a model */
    public static String of(String title, Window<?> window) {
        Html page = new Html().add("<h1>Not linearizable</h1>\n<p>%s</p>\n", title);
        write(window, page);
        return page.page(title);
    }

    /** Appends the drawing to another page. */
    public static void write(Window<?> window, Html page) {
        new ViolationPage(window, page).write();
    }

    private void write() {
        out.add(
                "<p id=\"culprit\">No order of the operations explains <span class=\"bad\">%s</span>.</p>\n",
                window.culprit().describe());
        List<String> states = window.states();
        out.add(
                "<p id=\"states\">Before this window the state can only have been: <b>%s%s</b>.</p>\n",
                String.join(" | ", states.subList(0, Math.min(states.size(), MAX_STATES))),
                states.size() > MAX_STATES ? " and " + (states.size() - MAX_STATES) + " more" : "");
        draw();
        out.add("<p>Time runs to the right, one row per process. Blue took place, orange may have taken place"
                + " at any time after its call or never, red cannot be placed.</p>\n"
                + "<h2>Orders that were tried</h2>\n<ol>");
        for (int i = 0; i < attempts.size(); i++) {
            describe(attempts.get(i), COLOURS.get(i % COLOURS.size()));
        }
        out.add(
                "</ol>\n<p id=\"confirmed\">%s</p>\n",
                window.confirmed()
                        ? "Confirmed by a second engine (" + window.confirmedBy() + ")."
                        : "Not confirmed by a second engine within the limits.");
    }

    private void describe(Attempt attempt, String colour) {
        out.add("<li><span style=\"color:%s\">&#9632;</span> %s", colour, attempt.states.get(0));
        for (int i = 0; i < attempt.order.size(); i++) {
            out.add(" &rarr; [%s] &rarr; %s", attempt.order.get(i).describe(), attempt.states.get(i + 1));
        }
        boolean linearized = attempt.order.contains(window.culprit());
        out.add(
                " &mdash; <span class=\"bad\">stuck%s</span></li>\n",
                linearized ? "" : ": " + window.culprit().describe() + " is impossible here");
    }

    private void draw() {
        int width = LEFT + (columns.size() + 1) * COLUMN;
        out.add(
                "<div class=\"wide\">\n<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\">\n",
                width, (rows.size() + 1) * ROW);
        rows.forEach((process, row) -> out.add("<text x=\"4\" y=\"%d\">process %d</text>\n", row * ROW + 26, process));
        for (Operation o : shown) {
            int x = x(o.called());
            int end = o.required() ? x(o.returned()) : width - 4;
            boolean culprit = o.equals(window.culprit());
            String text = o.describe();
            String label = text.substring(text.indexOf(' ') + 1);
            out.add(
                    "<g class=\"%s\"><title>%s</title><rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"22\" rx=\"3\""
                            + " fill=\"%s\" fill-opacity=\"0.75\"/><text x=\"%d\" y=\"%d\">%s</text></g>\n",
                    culprit ? "culprit" : "operation",
                    text,
                    x,
                    y(o) - 11,
                    Math.max(4, end - x),
                    culprit ? "#dc2626" : o.required() ? "#6db6fe" : "#ffaa26",
                    x + 4,
                    y(o) + 4,
                    SafeText.shortened(label, 40));
        }
        for (int i = 0; i < attempts.size(); i++) {
            line(attempts.get(i), COLOURS.get(i % COLOURS.size()), i * 2 - 5);
        }
        out.add("</svg>\n</div>\n");
    }

    /** Each operation is put as early as its position in the order allows. */
    private void line(Attempt attempt, String colour, int shift) {
        StringBuilder points = new StringBuilder();
        int x = LEFT;
        for (Operation o : attempt.order) {
            if (shown.contains(o)) {
                x = Math.max(x + 5, x(o.called()) + 6);
                points.append(x).append(',').append(y(o) + shift).append(' ');
            }
        }
        out.add("<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"1.5\"/>\n", points, colour);
    }

    private int x(int position) {
        return LEFT + columns.indexOf(position) * COLUMN;
    }

    private int y(Operation o) {
        return rows.getOrDefault(o.process(), 0) * ROW + 22;
    }

    /** An order that cannot be continued, and the states on the way: one more than operations. */
    private record Attempt(List<Operation> order, List<String> states) {}

    /** Finds the longest attempts in a window. */
    private static final class Attempts {
        private static final int STEPS = 20_000;
        private static final int MAX = 6;

        private final List<Attempt> found = new ArrayList<>();
        private int steps;

        static <S> List<Attempt> of(List<Problem<S>> entries) {
            Attempts search = new Attempts();
            for (Problem<S> entry : entries.subList(0, Math.min(entries.size(), MAX))) {
                search.steps = 0;
                List<String> states = new ArrayList<>(List.of(entry.model().describe(entry.initial())));
                search.walk(entry, entry.initial(), new ArrayList<>(), states);
            }
            return search.found.stream()
                    .sorted(Comparator.comparingInt((Attempt a) -> -a.order.size()))
                    .distinct()
                    .limit(MAX)
                    .toList();
        }

        private <S> void walk(Problem<S> problem, S state, List<Operation> order, List<String> states) {
            if (++steps > STEPS) {
                return;
            }
            int earliestReturn = problem.operations().stream()
                    .filter(o -> o.required() && !order.contains(o))
                    .mapToInt(Operation::returned)
                    .min()
                    .orElse(Integer.MAX_VALUE);
            boolean stuck = true;
            for (Operation o : problem.operations()) {
                S next = o.called() < earliestReturn && !order.contains(o)
                        ? problem.model().step(state, o)
                        : null;
                if (next != null && (o.required() || !next.equals(state))) {
                    stuck = false;
                    order.add(o);
                    states.add(problem.model().describe(next));
                    walk(problem, next, order, states);
                    order.remove(order.size() - 1);
                    states.remove(states.size() - 1);
                }
            }
            if (stuck) {
                found.add(new Attempt(List.copyOf(order), List.copyOf(states)));
            }
        }
    }
}
