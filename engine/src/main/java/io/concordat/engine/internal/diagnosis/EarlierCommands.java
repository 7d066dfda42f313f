package io.concordat.engine.internal.diagnosis;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Ends the report of a failed test with the commands that led to the failure. */
public final class EarlierCommands {
    private static final String HEADING = "\nThe last commands before it, oldest first:";
    private static final int SHOWN = 20;
    private static final int SHOWN_CHARS = 300;

    private EarlierCommands() {}

    /** Empty if there are no commands. */
    public static <T> String list(List<T> oldestFirst, Function<T, String> text) {
        return oldestFirst.isEmpty()
                ? ""
                : oldestFirst.stream()
                        .skip(Math.max(0, oldestFirst.size() - SHOWN))
                        .map(text)
                        .map(line -> line.length() > SHOWN_CHARS ? line.substring(0, SHOWN_CHARS) + "..." : line)
                        .collect(Collectors.joining("\n  ", HEADING + "\n  ", ""));
    }

    public static boolean areIn(String report) {
        return report.contains(HEADING);
    }

    public static String removeFrom(String report) {
        return areIn(report) ? report.substring(0, report.indexOf(HEADING)) : report;
    }
}
