package io.concordat.benchmark.load;

import java.io.IOException;
import java.time.Duration;
import org.HdrHistogram.Histogram;

/** The load of one turn. */
public interface RunningLoad {
    Duration LONGEST_DRAIN = Duration.ofSeconds(30);

    /** The latencies of the commands that have succeeded since the last call, in microseconds. */
    Histogram latencies();

    /** Waits for the outstanding commands, and returns how many have failed since the start. */
    int stop() throws IOException, InterruptedException;
}
