package io.concordat.benchmark.load;

import org.HdrHistogram.Histogram;

/**
 * Writes at a steady rate until the process ends, and tracks the longest time between two answers. No write waits
 * for an earlier one, so the next write retries one that has failed or hangs, and no timeout lengthens a pause.
 */
final class SteadyWrites {
    private final RandomArrivals arrivals;
    private long lastAnswer = System.nanoTime();
    private long longestPause;
    private int reportedFailures;

    SteadyWrites(Workload workload, int perSecond) {
        arrivals = RandomArrivals.start(perSecond, () -> workload.write().thenRun(this::answered));
    }

    private synchronized void answered() {
        long now = System.nanoTime();
        longestPause = Math.max(longestPause, now - lastAnswer);
        lastAnswer = now;
    }

    /**
     * Returns {@code sampled ANSWERED LONGEST-PAUSE-MICROS LONGEST-LATENCY-MICROS FAILED} for the time since the last
     * call. A pause counts with its whole length, and also if it has not ended yet.
     */
    synchronized String sample() {
        Histogram micros = arrivals.latencies();
        long pause = Math.max(longestPause, System.nanoTime() - lastAnswer);
        longestPause = 0;
        int failed = arrivals.failed() - reportedFailures;
        reportedFailures += failed;
        return "sampled " + micros.getTotalCount() + " " + pause / 1_000 + " " + micros.getMaxValue() + " " + failed;
    }
}
