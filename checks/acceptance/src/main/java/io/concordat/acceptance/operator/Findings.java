package io.concordat.acceptance.operator;

import io.concordat.node.internal.json.Json;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/** What a run has counted and found wrong. Everything also goes to the log, between the lines of the members. */
final class Findings {
    private static final int SHOWN_PER_CHECK = 3;
    private static final int LONGEST_SHOWN = 900;

    private final PrintStream console;
    private final PrintStream log;
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> faults = new ConcurrentSkipListMap<>();

    Findings(PrintStream console, PrintStream log) {
        this.console = console;
        this.log = log;
    }

    /** Returns the new count. */
    int count(String what) {
        return counts.merge(what, 1, Integer::sum);
    }

    void fault(String check, String text) {
        String line = "FAULT " + check + ": " + text;
        if (faults.merge(check, 1, Integer::sum) <= SHOWN_PER_CHECK) {
            console.println(line.substring(0, Math.min(line.length(), LONGEST_SHOWN)));
        }
        log("== " + line);
    }

    void fault(String check, Throwable failure) {
        fault(check, failure.toString());
        failure.printStackTrace(log);
    }

    boolean hasFaults() {
        return !faults.isEmpty();
    }

    void say(String text) {
        console.println(text);
        log("== " + text);
    }

    void log(String text) {
        log.println(Instant.now() + " " + text);
    }

    String json() {
        return Json.of(Json.object("faults", faults, "counts", counts));
    }
}
