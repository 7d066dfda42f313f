package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The operations around an anomaly as bars in a grid. The browser widens the columns until every label fits. */
final class TimelineDrawing {
    private static final int MOST_BARS = 40;
    private static final int NEIGHBOURS = 4;

    private final List<Operation> named;
    private final Quotations quotations;
    private final Html out;

    /** By the position of the call, which the removals of a drain share. */
    private final Map<Integer, Operation> shown = new TreeMap<>();

    private final TreeSet<Integer> columns = new TreeSet<>();
    private final Map<Long, Integer> rows = new LinkedHashMap<>();

    TimelineDrawing(List<Operation> named, List<Operation> all, Quotations quotations, Html out) {
        this.named = named;
        this.quotations = quotations;
        this.out = out;
        named.forEach(this::show);
        Operation culprit = named.get(0);
        // Old operations without an answer are many, and rarely matter.
        all.stream()
                .filter(o -> o.called() < culprit.returned() && o.returned() > culprit.called())
                .sorted(Comparator.comparing(Operation::completed)
                        .thenComparingInt(Operation::called)
                        .reversed())
                .limit(MOST_BARS)
                .forEach(this::show);
        all.stream()
                .filter(o -> o.returned() < culprit.called())
                .sorted(Comparator.comparingInt(Operation::returned).reversed())
                .limit(NEIGHBOURS)
                .forEach(this::show);
    }

    private void show(Operation o) {
        shown.putIfAbsent(o.called(), o);
        rows.putIfAbsent(o.process(), rows.size() + 1);
        columns.add(o.called());
        if (o.required()) {
            columns.add(o.returned());
        }
    }

    void write(Attempts.@Nullable Attempt attempt) {
        out.add(
                "<div class=\"timeline\"><div class=\"bars\" style=\"grid-template-columns:max-content"
                        + " repeat(%d,auto)\">\n",
                columns.size());
        out.add(
                "<div class=\"during\" style=\"grid-area:1/%d/%d/%d\"></div>\n",
                column(named.get(0).called()), rows.size() + 1, end(named.get(0)));
        rows.forEach((process, row) ->
                out.add("<div class=\"process\" style=\"grid-row:%d\">process %d</div>\n", row, process));
        shown.values().forEach(o -> bar(o, attempt));
        out.add(
                """
        </div></div>
        <p class="place">Time runs to the right, not to scale. Besides the operations with a letter, only those
        around A are drawn. A dashed one has no answer, and may take effect at any later time, or never.
        Point at a bar for its place in the file.</p>
        """);
    }

    private void bar(Operation o, Attempts.@Nullable Attempt attempt) {
        int position = named.indexOf(o);
        out.add(
                "<div class=\"%s\" style=\"grid-row:%d;grid-column:%d/%d%s\" title=\"%s\"><span>",
                position == 0 ? "culprit" : position > 0 ? "witness" : "operation",
                rows.getOrDefault(o.process(), 1),
                column(o.called()),
                end(o),
                o.completed() || quotations.hasFailed(o) ? "" : ";border-style:dashed",
                quotations.withPlace(o));
        if (position >= 0) {
            out.add("<b class=\"letter\">%s</b> ", Anomaly.letter(position));
        }
        out.add("%s", SafeText.shortened(quotations.text(o), 40));
        for (int i = 0; attempt != null && i < attempt.order().size(); i++) {
            if (attempt.order().get(i).id() == o.id()) {
                out.add(
                        "<small>step %d, then %s</small>",
                        i + 1, SafeText.shortened(attempt.states().get(i + 1), 24));
            }
        }
        out.add("</span></div>\n");
    }

    private int column(int position) {
        return columns.headSet(position).size() + 2;
    }

    private int end(Operation o) {
        if (o.required() || quotations.hasFailed(o)) {
            return column(o.required() ? o.returned() : o.called()) + 1;
        }
        // Some clients keep their number after a lost answer.
        return column(shown.values().stream()
                .filter(next -> next.process() == o.process() && next.called() > o.called())
                .mapToInt(Operation::called)
                .min()
                .orElse(Integer.MAX_VALUE));
    }
}
