package io.concordat.acceptance.busy;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** When the commands of one load were answered. Times are those of the {@link Timeline}. Thread-safe. */
@NullMarked
final class Answers {
    private final List<Double> times = new ArrayList<>();
    private int failed;
    private int shown;
    private double slowest;

    synchronized void ended(double began, boolean answered) {
        if (answered) {
            times.add(Timeline.now());
            slowest = Math.max(slowest, Timeline.now() - began);
        } else {
            failed++;
        }
    }

    synchronized int failed() {
        return failed;
    }

    synchronized boolean anySince(double from) {
        return !times.isEmpty() && times.get(times.size() - 1) > from;
    }

    /** The longest time without an answer, between {@code from} and now. */
    synchronized double longestGap(double from) {
        double longest = 0;
        double previous = from;
        for (double at : times) {
            longest = Math.max(longest, at - previous);
            previous = Math.max(previous, at);
        }
        return Math.max(longest, Timeline.now() - previous);
    }

    synchronized double perSecond(double from, double to) {
        return times.stream().filter(at -> at >= from && at < to).count() / (to - from);
    }

    /** The answers since the last call, and the slowest of them. */
    synchronized String news() {
        String text = String.format(Locale.ROOT, "%4d in up to %4.0f ms", times.size() - shown, 1000 * slowest);
        shown = times.size();
        slowest = 0;
        return text;
    }
}
