package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Anomaly;
import io.concordat.jepsen.check.internal.Anomaly.Dependency;
import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.SafeText;
import io.concordat.jepsen.model.internal.IsolationLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes anomalies into a page. Boxes and arrows are laid out by the browser, so no line can cover a label. */
final class AnomalyDrawing {
    private static final String STYLE =
            """
        <style>
        .letter{background:#1f2937;color:#fff;border-radius:4px;padding:0 6px;font-family:sans-serif}
        .place{color:#57606a;font-size:13px}.why{font-size:18px;max-width:60em}
        code{font-size:14px;overflow-wrap:anywhere}mark{background:#fde68a}
        .quote{border:1px solid #94a3b8;border-radius:6px;padding:5px 12px;background:#f8fafc;position:relative}
        .quotes{max-width:60em}.quote+.quote{margin-top:6px}
        .cycle{position:relative;padding-left:44px;max-width:57em}
        .cycle:before{content:"";position:absolute;left:4px;top:20px;bottom:0;width:34px;
        border:2px solid #b91c1c;border-right:0;border-radius:12px 0 0 12px}
        .cycle:after,.edge:after{content:"";position:absolute;border:7px solid transparent}
        .cycle:after{left:32px;top:14px;border-left:12px solid #b91c1c}
        .edge{position:relative;margin-left:22px;padding:14px 16px;border-left:2px solid #b91c1c}
        .edge:after{left:-8px;bottom:-7px;border-top:12px solid #b91c1c}
        .edge:last-child:after{left:-30px;bottom:0;width:30px;border:0;border-top:2px solid #b91c1c}
        .timeline{overflow-x:auto;border:1px solid #ddd;margin-top:1em;position:relative}
        .bars{display:grid;gap:0 10px;width:max-content;min-width:100%;font:13px/1.5 monospace;
        padding-right:10px;box-sizing:border-box}
        .process{grid-column:1;position:sticky;left:0;z-index:1;background:#fff;padding:8px}
        .during{background:#fef2f2}.bars small{display:block;color:#166534}
        .bars [title]{border:1px solid #94a3b8;border-radius:4px;margin:4px 0;padding:3px 6px}
        .bars span{display:inline-block;position:sticky;left:9em;white-space:nowrap}
        .operation{background:#f1f5f9}.witness{background:#bfdbfe}.culprit{background:#fca5a5}
        </style>
        """;

    private static final String SCROLL_TO_CULPRIT =
            """
        <script>
        for (const bar of document.querySelectorAll(".culprit")) {
          const view = bar.closest(".timeline");
          view.scrollLeft = bar.offsetLeft + bar.offsetWidth + 40 - view.clientWidth;
        }
        </script>
        """;

    private final Quotations quotations;
    private final Html out;

    public AnomalyDrawing(Quotations quotations, Html out) {
        this.quotations = quotations;
        this.out = out;
    }

    /** Takes the operations of the object, and the orders that were tried if a window was found. */
    public void write(List<Anomaly> anomalies, List<Operation> all, @Nullable Attempts attempts) {
        out.add(STYLE).add("<div id=\"culprit\">\n");
        for (Anomaly anomaly : anomalies) {
            if (anomaly.breaks() != null) {
                out.add(
                        "<h2>%s <span class=\"place\">rules out %s</span></h2>\n",
                        anomaly.name(), String.join(", ", anomaly.breaks().andStronger()));
            }
            out.add("<p class=\"why\">%s</p>\n", anomaly.explanation());
            operations(anomaly);
            if (anomaly.breaks() == null || anomaly.breaks() == IsolationLevel.STRICT_SERIALIZABLE) {
                new TimelineDrawing(anomaly.operations(), anomaly.breaks() == null ? all : List.of(), quotations, out)
                        .write(
                                attempts == null || attempts.longest().isEmpty()
                                        ? null
                                        : attempts.longest().get(0));
            }
        }
        out.add("</div>\n").add(SCROLL_TO_CULPRIT);
        if (attempts != null) {
            orders(attempts);
        }
    }

    private void operations(Anomaly anomaly) {
        List<Dependency> cycle = anomaly.cycle();
        int count = anomaly.operations().size();
        out.add("<div class=\"%s\">\n", cycle.isEmpty() ? "quotes" : "cycle");
        for (int i = 0; i < count; i++) {
            Operation o = anomaly.operations().get(i);
            out.add("<div class=\"quote\"><b class=\"letter\">%s</b> <code>", Anomaly.letter(i));
            marked(quotations.text(o), quotations.stepsOn(o, anomaly.keysOf(i)));
            out.add("</code><div class=\"place\">%s</div></div>\n", quotations.place(o));
            if (!cycle.isEmpty()) {
                out.add(
                        "<div class=\"edge\"><span><b class=\"bad\">%s</b> %s precedes %s: %s</span></div>\n",
                        cycle.get(i).relation().word(),
                        Anomaly.letter(i),
                        Anomaly.letter((i + 1) % count),
                        cycle.get(i).reason().get());
            }
        }
        out.add("</div>\n");
    }

    private void marked(String text, List<String> parts) {
        int done = 0;
        for (String part : parts) {
            int at = text.indexOf(part, done);
            if (at >= 0) {
                breakable(text.substring(done, at));
                out.add("<mark>");
                breakable(part);
                out.add("</mark>");
                done = at + part.length();
            }
        }
        breakable(text.substring(done));
    }

    /** A browser takes a JSON list without blanks for one word, and would break it within a number. */
    private void breakable(String text) {
        for (String piece : text.split("(?<=,)(?! )", -1)) {
            out.add("%s", piece).add(piece.endsWith(",") ? "<wbr>" : "");
        }
    }

    private void orders(Attempts attempts) {
        Window<?> window = attempts.window();
        out.add(
                """
        <h2>Orders that were tried</h2>
        <p>Each begins in a state that the earlier operations can have left.
        The drawing shows the steps of the first.</p>
        <ol>""");
        for (Attempts.Attempt attempt : attempts.longest()) {
            out.add("<li>state <b>%s</b>", Attempts.brief(attempt.states().get(0)));
            for (int i = 0; i < attempt.order().size(); i++) {
                Operation o = attempt.order().get(i);
                out.add(
                        " &rarr; <span title=\"%s\">[%s]</span> &rarr; <b>%s</b>",
                        quotations.place(o),
                        SafeText.excerpt(quotations.text(o)),
                        Attempts.brief(attempt.states().get(i + 1)));
            }
            out.add(
                    " &rarr; <span class=\"bad\">%s</span></li>\n",
                    attempt.order().contains(window.culprit()) ? "no further operation fits" : "A cannot follow");
        }
        out.add(
                "</ol>\n<p id=\"confirmed\">%s</p>\n",
                window.confirmed()
                        ? "Confirmed by a second engine (" + window.confirmedBy() + ")."
                        : "Not confirmed by a second engine within the limits.");
    }
}
