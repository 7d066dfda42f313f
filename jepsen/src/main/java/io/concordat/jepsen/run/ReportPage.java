package io.concordat.jepsen.run;

import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Html;
import io.concordat.jepsen.check.Verdict;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.jepsen.run.FaultImpact.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A run on one page: the verdict first, then faults and their effects, then diagrams. */
final class ReportPage {
    private static final int MAX_POINTS = 8_000;
    private static final double MIN_MILLIS = 0.1;
    private static final double MAX_MILLIS = 100_000;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final RunResult result;
    private final Html out = new Html();

    private ReportPage(RunResult result) {
        this.result = result;
    }

    static String of(RunResult result) {
        return new ReportPage(result).write();
    }

    private String write() {
        RunPlan plan = result.plan();
        String title = result.workload() + " on " + plan.protocol() + ", " + plan.nodes() + " nodes";
        verdict();
        out.add(
                "<p>%s; %d clients, %d operations (%d answered, %d failed, %d without an answer) in %.0f s; seed"
                        + " %d.</p>\n",
                title,
                plan.clients(),
                result.count(HistoryEvent.Type.INVOKE),
                result.count(HistoryEvent.Type.OK),
                result.count(HistoryEvent.Type.FAIL),
                result.count(HistoryEvent.Type.INFO),
                result.seconds(),
                plan.seed());
        nemeses();
        new RunHistory(result.history(), result.faults())
                .explain(result.judgement(), result.window())
                .ifPresent(explanation -> explanation.write(out.add("<h2>The violation</h2>\n")));
        diagrams();
        if (!result.clientErrors().isEmpty()) {
            out.add("<h2>Errors that clients received</h2>\n<table id=\"client-errors\">\n");
            result.clientErrors().forEach((why, count) -> out.add("<tr><td>%d</td><td>%s</td></tr>\n", count, why));
            out.add("</table>\n");
        }
        return out.page(title);
    }

    private void verdict() {
        out.add(
                switch (result.validity()) {
                    case VALID ->
                        "<h1 id=\"verdict\" class=\"good\">" + (result.hasModel() ? "Linearizable" : "Equal states")
                                + "</h1>\n";
                    case INVALID -> "<h1 id=\"verdict\" class=\"bad\">Not valid</h1>\n";
                    case UNKNOWN -> "<h1 id=\"verdict\" class=\"open\">Undecided</h1>\n";
                });
        if (!result.reasons().isEmpty()) {
            out.add("<ul id=\"reasons\">\n");
            result.reasons().forEach(reason -> out.add("<li style=\"white-space: pre-wrap\">%s</li>\n", reason));
            out.add("</ul>\n");
        }
        result.unchecked().forEach(what -> out.add("<p class=\"open\">Not checked: %s.</p>\n", what));
        if (!result.hashes().isEmpty()) {
            out.add("<p>At the end all nodes ran again; everything was read back; their states are ")
                    .add(result.statesEqual() ? "equal" : "<span class=\"bad\">not equal</span>")
                    .add(".</p>\n");
        }
    }

    private void nemeses() {
        out.add("<table id=\"nemeses\"><tr><th>nemesis</th><th>struck</th><th>failed or unanswered</th>"
                + "<th>operations slow</th><th>other signs</th><th>answered meanwhile</th><th></th></tr>\n");
        result.counts().forEach((name, count) -> out.add(
                        "<tr><td>%s</td><td>%d</td><td>%d</td><td>%d</td><td>%d</td><td>%d</td><td>",
                        name, count.fired(), count.failed(), count.slow(), count.signs(), count.answered())
                .add("<span class=\"open\">%s</span>", count.tested() ? "" : "not tested: " + count.whyUntested(name))
                .add("</td></tr>\n"));
        out.add("</table>\n");
    }

    private void diagrams() {
        long end =
                result.history().stream().mapToLong(HistoryEvent::nanos).max().orElse(0);
        List<Call> calls = FaultImpact.calls(result.history(), end);
        out.add("<h2>Latency</h2>\n<p>Blue was answered, pink failed, orange got no answer."
                + " Grey bands are faults.</p>\n");
        latency(calls, end);
        out.add("<h2>Rate</h2>\n");
        rate(calls, end);
        out.add("<h2>Processes</h2>\n");
        Judgement.Part<?> decisive = result.judgement().decisive();
        long middle = decisive != null && decisive.verdict() instanceof Verdict.Invalid invalid
                ? invalid.culprit().interval().calledNanos()
                : result.faults().stream().mapToLong(FaultSpan::from).min().orElse(0);
        new Timeline(calls, middle).draw(out);
    }

    /** One point per operation at its end, on a logarithmic scale; with very many, a part of those that succeeded. */
    private void latency(List<Call> calls, long end) {
        Plot plot = new Plot("latency", end);
        for (double millis = MIN_MILLIS; millis <= MAX_MILLIS; millis *= 10) {
            String label = millis < 1
                    ? "0.1 ms"
                    : millis < 1_000 ? Math.round(millis) + " ms" : Math.round(millis / 1_000) + " s";
            plot.label(logarithmic(millis), label);
        }
        int every = 1 + calls.size() / MAX_POINTS;
        for (int i = 0; i < calls.size(); i++) {
            Call call = calls.get(i);
            if (i % every == 0 || call.end() != HistoryEvent.Type.OK) {
                out.add(
                        "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"1.6\" fill=\"%s\"/>\n",
                        plot.x(call.to()), plot.y(logarithmic(call.nanos() / 1e6)), colour(call.end()));
            }
        }
        out.add("</svg>\n");
    }

    /** As Jepsen. */
    private static String colour(HistoryEvent.Type end) {
        return end == HistoryEvent.Type.OK ? "#6db6fe" : end == HistoryEvent.Type.FAIL ? "#feb5da" : "#ffaa26";
    }

    private static double logarithmic(double millis) {
        return Math.log(Math.max(MIN_MILLIS, millis) / MIN_MILLIS) / Math.log(MAX_MILLIS / MIN_MILLIS);
    }

    /** Operations that ended in each second. */
    private void rate(List<Call> calls, long end) {
        int seconds = (int) (end / SECOND) + 1;
        Map<HistoryEvent.Type, int[]> counts = new EnumMap<>(HistoryEvent.Type.class);
        for (HistoryEvent.Type type : List.of(HistoryEvent.Type.OK, HistoryEvent.Type.FAIL, HistoryEvent.Type.INFO)) {
            counts.put(type, new int[seconds]);
        }
        int most = 1;
        for (Call call : calls) {
            int second = (int) Math.max(0, Math.min(seconds - 1, call.to() / SECOND));
            most = Math.max(most, ++Objects.requireNonNull(counts.get(call.end()))[second]);
        }
        Plot plot = new Plot("rate", end);
        for (int i = 0; i <= 4; i++) {
            plot.label(i / 4.0, Math.round(most * i / 4.0) + " /s");
        }
        double scale = most;
        counts.forEach((type, perSecond) -> {
            StringBuilder points = new StringBuilder();
            for (int second = 0; second < seconds; second++) {
                points.append(Math.round(plot.x(second * SECOND + SECOND / 2)))
                        .append(',')
                        .append(Math.round(plot.y(perSecond[second] / scale)))
                        .append(' ');
            }
            out.add(
                    "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"1.5\"/>\n",
                    points, colour(type));
        });
        out.add("</svg>\n");
    }

    /** The frame of a diagram over the time of the run, with a strip for every nemesis that shows its faults. */
    private final class Plot {
        private static final int WIDTH = 1_100;
        private static final int HEIGHT = 320;
        private static final int LEFT = 70;
        private static final int BOTTOM = 24;
        private static final int STRIP = 14;

        private final long nanos;

        Plot(String id, long end) {
            nanos = Math.max(1, end);
            out.add(
                    "<svg id=\"%s\" xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\""
                            + " class=\"plot\" viewBox=\"0 0 %d %d\">\n",
                    id, WIDTH, HEIGHT, WIDTH, HEIGHT);
            Map<String, Integer> rows = new LinkedHashMap<>();
            result.faults().forEach(f -> rows.putIfAbsent(f.nemesis(), rows.size()));
            for (FaultSpan fault : result.faults()) {
                strip(fault, rows.getOrDefault(fault.nemesis(), 0));
            }
            rows.forEach((name, row) ->
                    out.add("<text class=\"nemesis\" x=\"%d\" y=\"%d\">%s</text>\n", LEFT + 4, row * STRIP + 11, name));
            for (int i = 1; i <= 6; i++) {
                long at = nanos / 6 * i;
                out.add(
                        "<text x=\"%.0f\" y=\"%d\" text-anchor=\"end\">%.0f s</text>\n",
                        x(at), HEIGHT - 6, at / (double) SECOND);
            }
        }

        private void strip(FaultSpan fault, int row) {

            double from = x(fault.from());
            double width = Math.max(1, x(fault.to()) - from);
            out.add("<g class=\"fault\" fill=\"#b8bec7\"><title>%s: %s</title>", fault.nemesis(), fault.target());
            out.add(
                    "<rect x=\"%.1f\" y=\"0\" width=\"%.1f\" height=\"%d\" fill-opacity=\"0.18\"/>",
                    from, width, HEIGHT - BOTTOM);
            out.add(
                    "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"/></g>\n",
                    from, row * STRIP, width, STRIP - 2);
        }

        double x(long at) {
            return LEFT + (double) at / nanos * (WIDTH - LEFT - 10);
        }

        /** @param share 0 at the bottom, 1 at the top */
        double y(double share) {
            return HEIGHT - BOTTOM - Math.max(0, Math.min(1, share)) * (HEIGHT - BOTTOM - 10);
        }

        void label(double share, String text) {
            double y = y(share);
            out.add(
                    "<line x1=\"%d\" x2=\"%d\" y1=\"%.1f\" y2=\"%.1f\" stroke=\"#ddd\"/>"
                            + "<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%s</text>\n",
                    LEFT, WIDTH - 10, y, y, LEFT - 6, y + 4, text);
        }
    }

    /** A row per process, a box per operation, for some hundred operations around a moment. */
    private static final class Timeline {
        private static final int MAX = 600;
        private static final int ROW = 22;
        private static final int LEFT = 90;
        private static final double MIN_NANOS_PER_PIXEL = 250_000;
        private static final int WIDEST = 12_000;

        private final List<Call> shown;
        private final int all;

        Timeline(List<Call> calls, long middle) {
            List<Call> sorted = new ArrayList<>(calls);
            sorted.sort(Comparator.comparingLong(Call::from));
            int before = (int) sorted.stream().filter(c -> c.from() < middle).count();
            int from = Math.max(0, Math.min(before - MAX / 2, sorted.size() - MAX));
            shown = sorted.subList(from, Math.min(sorted.size(), from + MAX));
            all = sorted.size();
        }

        void draw(Html out) {
            if (shown.isEmpty()) {
                out.add("<p>No operations.</p>\n");
                return;
            }
            long origin = shown.get(0).from();
            long last = shown.stream().mapToLong(Timeline::end).max().orElse(origin);
            double scale = Math.max(MIN_NANOS_PER_PIXEL, (last - origin) / (double) WIDEST);
            Map<Long, Integer> rows = new LinkedHashMap<>();
            shown.stream().map(c -> c.invocation().process()).sorted().forEach(p -> rows.putIfAbsent(p, rows.size()));
            out.add(
                    "<p>%d of %d operations, from %.3f s on.</p>\n<div class=\"wide\"><svg id=\"timeline\""
                            + " xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\">\n",
                    shown.size(),
                    all,
                    origin / 1e9,
                    (int) (LEFT + (last - origin) / scale + 200),
                    (rows.size() + 1) * ROW);
            rows.forEach(
                    (process, row) -> out.add("<text x=\"4\" y=\"%d\">process %d</text>\n", row * ROW + 15, process));
            for (Call call : shown) {
                double x = LEFT + (call.from() - origin) / scale;
                double length = Math.max(3, (end(call) - call.from()) / scale);
                int top = rows.getOrDefault(call.invocation().process(), 0) * ROW;
                String description = describe(call);
                out.add(
                        "<g><title>%s</title><rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>"
                                + "<text x=\"%.1f\" y=\"%d\">%s</text></g>\n",
                        description,
                        x,
                        top + 3,
                        length,
                        ROW - 5,
                        colour(call.end()),
                        x + 2,
                        top + 15,
                        length > description.length() * 7 ? description : "");
            }
            out.add("</svg></div>\n");
        }

        private static long end(Call call) {
            return call.completion() == null ? call.from() : call.to();
        }

        private static String describe(Call call) {
            HistoryEvent asked = call.invocation();
            String question = asked.f()
                    + (asked.key() == null ? "" : " of " + Edn.write(asked.key()))
                    + (asked.value() == null ? "" : " " + Edn.write(asked.value()));
            HistoryEvent answer = call.completion();
            if (answer == null || answer.type() == HistoryEvent.Type.INFO) {
                return question + " -> ?";
            }
            return answer.type() == HistoryEvent.Type.FAIL
                    ? question + " failed"
                    : question + (asked.value() == answer.value() ? "" : " -> " + Edn.write(answer.value()));
        }
    }
}
