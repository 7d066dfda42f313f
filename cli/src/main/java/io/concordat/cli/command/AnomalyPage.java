package io.concordat.cli.command;

import io.concordat.jepsen.check.Html;
import io.concordat.jepsen.check.internal.Anomaly;

/** The page of {@code jepsen check --report} for transactions: the anomaly, and its cycle step by step. */
final class AnomalyPage {
    private AnomalyPage() {}

    static String of(String title, Anomaly anomaly) {
        Html page = new Html().add("<h1>Not strictly serializable: %s</h1>\n<p>%s</p>\n", anomaly.name(), title);
        if (anomaly.cycle().isEmpty()) {
            page.add(
                    "<p id=\"culprit\"><span class=\"bad\">%s</span> is impossible: %s.</p>\n",
                    anomaly.culprit().describe(), anomaly.explanation());
            return page.page(title);
        }
        page.add(
                """
                <p>Each transaction must precede the next, and the last must precede the first.</p>
                <table id="cycle">
                <tr><th>transaction<th>dependency<th>it precedes the next, because
                """);
        for (Anomaly.Dependency step : anomaly.cycle()) {
            page.add(
                    "<tr><td>%s<td>%s<td>%s\n",
                    step.transaction().describe(), step.relation().word(), step.reason());
        }
        return page.add("</table>\n").page(title);
    }
}
