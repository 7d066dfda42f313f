package io.concordat.engine.internal.execution.diagnosis;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Ends the report of a failed test with the commands and timers that led to the failure. */
public final class EarlierCommands {
    public static final String TIMER = "expire() at cluster time";

    private static final String HEADING = "\nThe last commands before it, oldest first:";
    private static final int SHOWN = 20;
    private static final int SHOWN_CHARS = 300;

    private EarlierCommands() {}

    /** Empty if there are no calls. Timers in a row share one line, so that they do not crowd out the commands. */
    public static <T> String list(List<T> oldestFirst, Predicate<T> isTimer, Function<T, String> text) {
        Deque<String> lines = new ArrayDeque<>();
        int last = oldestFirst.size() - 1;
        while (last >= 0 && lines.size() < SHOWN) {
            int first = last;
            while (first > 0 && isTimer.test(oldestFirst.get(first)) && isTimer.test(oldestFirst.get(first - 1))) {
                first--;
            }
            String line = text.apply(oldestFirst.get(last))
                    + (first == last ? "" : ", the last of " + (last - first + 1) + " calls");
            lines.addFirst(line.length() > SHOWN_CHARS ? line.substring(0, SHOWN_CHARS) + "..." : line);
            last = first - 1;
        }
        return lines.isEmpty() ? "" : HEADING + "\n  " + String.join("\n  ", lines);
    }

    public static boolean areIn(String report) {
        return report.contains(HEADING);
    }

    public static String removeFrom(String report) {
        return areIn(report) ? report.substring(0, report.indexOf(HEADING)) : report;
    }
}
