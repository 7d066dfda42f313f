package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** What a reader sees, measured by a browser. */
@Tag("tool")
class PageInBrowserTest {
    /** Leaves its measurements in the document, which the browser prints when it has run this. */
    private static final String MEASURE =
            """
            <pre id="measured"></pre><script>
            const all = s => [...document.querySelectorAll(s)];
            const box = e => e.getBoundingClientRect();
            const inside = (a, b) => a.left >= b.left && a.right <= b.right && a.top >= b.top && a.bottom <= b.bottom;
            const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
            const boxes = all(".bars [title], .quote, .edge span").map(box);
            document.getElementById("measured").textContent =
              "scrolled " + (all(".timeline")[0].scrollLeft > 0)
              + ";visible " + inside(box(all(".culprit")[0]), box(all(".timeline")[0]))
              + ";labels fit " + all(".bars span").every(e => inside(box(e), box(e.parentNode)))
              + ";overlap " + boxes.some(a => boxes.some(b => a !== b && meet(a, b)))
              + ";orders " + all("li").length + ";edges " + all(".edge").length + ";marks " + all("mark").length
              + ";outside " + all("[src],link,iframe,image").length + ";";
            </script>
            """;

    @TempDir
    Path home;

    static boolean chromiumIsThere() {
        return Browser.isThere();
    }

    @Test
    @EnabledIf(value = "chromiumIsThere", disabledReason = "needs chromium on the PATH")
    void aStaleReadIsDrawnWhereItCanBeSeen() throws Exception {
        Html page = new Html();
        String wide = ("write :" + "x".repeat(50) + "; ").repeat(4);
        ExplanationTest.explainCalls("write 1; " + wide + "read nil > 1 / write 3")
                .orElseThrow()
                .write(page);
        ExplanationTest.explainCalls("txn [[:w 0 1] [:w 1 1] [:w 2 1]] / txn [[:r 0 1] [:r 1 nil]]")
                .orElseThrow()
                .write(page);
        assertThat(new Browser(home).dom(page.add(MEASURE).page("")))
                .contains(
                        "scrolled true;visible true;labels fit true;overlap false;orders 1;edges 2;marks 4;outside 0;");
    }
}
