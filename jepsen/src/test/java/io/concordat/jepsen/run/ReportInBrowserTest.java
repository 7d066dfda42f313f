package io.concordat.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.check.Browser;
import io.concordat.jepsen.check.Checker;
import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.SearchBudget;
import io.concordat.jepsen.check.Window;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.jepsen.nemesis.Nemeses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The page of a run as a reader sees it, measured by a browser. */
@Tag("tool")
class ReportInBrowserTest {
    private static final String MEASURE =
            """
            <pre id="measured"></pre><script>
            const height = s => Math.round(document.querySelector(s).getBoundingClientRect().height);
            const top_ = s => Math.round(document.querySelector(s).getBoundingClientRect().top);
            document.getElementById("measured").textContent =
              "first " + document.body.firstElementChild.id + ";verdict " + document.querySelector("#verdict").innerText
              + ";latency " + height("#latency") + ";rate " + height("#rate") + ";timeline " + height("#timeline")
              + ";points " + document.querySelectorAll("#latency circle").length
              + ";bands " + document.querySelectorAll("#latency .fault").length
              + ";boxes " + document.querySelectorAll("#timeline rect").length
              + ";below " + (top_("#culprit") > top_("#nemeses"))
              + ";outside " + document.querySelectorAll("[src],link,iframe,image").length + ";";
            document.getElementById("measured").hidden = true;
            document.body.style.width = "330px";
            document.title = "on a phone " + document.body.scrollWidth;
            </script></body>
            """;

    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    @TempDir
    Path home;

    static boolean chromiumIsThere() {
        return Browser.isThere();
    }

    @Test
    @EnabledIf(value = "chromiumIsThere", disabledReason = "needs chromium on the PATH")
    void theVerdictComesFirstAndEverythingIsDrawn() throws Exception {
        String page = ReportPage.of(refuted()).replace("</body>", MEASURE);
        assertThat(page).as("the place in history.edn").containsPattern("lines \\d+ and \\d+, :index");
        String dom = new Browser(home).dom(page);
        Matcher measured = Pattern.compile(
                        "first (.*);verdict (.*);latency (\\d+);rate (\\d+);timeline (\\d+);points (\\d+);"
                                + "bands (\\d+);boxes (\\d+);below (.*);outside (\\d+);</pre>")
                .matcher(dom);
        assertThat(measured.find()).as(dom).isTrue();
        assertThat(measured.group(1)).isEqualTo("verdict");
        assertThat(measured.group(2)).isEqualTo("Not valid");
        for (int picture = 3; picture <= 4; picture++) {
            assertThat(Integer.parseInt(measured.group(picture))).isGreaterThan(200);
        }
        assertThat(Integer.parseInt(measured.group(5))).isGreaterThan(40);
        assertThat(measured.group(6)).as("points").isEqualTo("3");
        assertThat(measured.group(7)).as("bands").isEqualTo("1");
        assertThat(measured.group(8)).as("boxes").isEqualTo("3");
        assertThat(measured.group(9)).isEqualTo("true");
        assertThat(measured.group(10)).as("what is loaded from elsewhere").isEqualTo("0");
        assertThat(dom).contains("<title>on a phone 330</title>", "width=device-width");
    }

    /** Two writes, then a read of the first. */
    private static RunResult refuted() {
        List<HistoryEvent> events = new ArrayList<>();
        completed(events, 0, "write", 1L);
        completed(events, 1, "write", 2L);
        completed(events, 2, "read", 1L);
        HistoryBuilder pairing = new HistoryBuilder(Notation.EDN);
        events.forEach(pairing::accept);
        SearchBudget budget = SearchBudget.of(TimeUnit.SECONDS.toNanos(10));
        Judgement judgement = Checker.standard().judge(new Register(0L, true), pairing.finish(), budget);
        RunPlan plan = new RunPlan(
                "raft",
                3,
                7_400,
                5,
                100,
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                1,
                Nemeses.select("kill", "raft"),
                LinkConditions.GOOD,
                Map.of(),
                "",
                Path.of("run"));
        return new RunResult(
                plan,
                "register",
                "cas-register",
                judgement.validity(),
                List.of("the history is not linearizable"),
                events,
                judgement,
                Window.find(judgement.decisive().problem(), budget).orElseThrow(),
                Map.of(1, "ab", 2, "ab"),
                List.of(new FaultSpan("kill", "node-1", 10 * MS, 10 * MS, 25 * MS, 25 * MS, 0, true)),
                Map.of("kill", new FaultImpact.Count(1, 0, 1, 0, 1, 0)),
                Map.of("read failed: NO_QUORUM", 2),
                5);
    }

    private static void completed(List<HistoryEvent> events, long process, String f, long value) {
        long from = process * 10 * MS;
        events.add(new HistoryEvent(HistoryEvent.Type.INVOKE, process, f, f.equals("read") ? null : value, null, from));
        events.add(new HistoryEvent(HistoryEvent.Type.OK, process, f, value, null, from + 5 * MS));
    }
}
