package io.concordat.benchmark.turns;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A program that writes at a steady rate, and reports on its writes once a second. */
final class SteadyWriter {
    private static final int LONGEST_WAIT_SECONDS = 120;

    private final Loader program;

    /** @param pauseMillis the longest time without an answered write, which may have begun in an earlier second */
    record Second(long answered, double pauseMillis, double slowestMillis, long failed) {}

    SteadyWriter(Loader program, int perSecond) throws IOException {
        this.program = program;
        program.order("steady " + perSecond);
    }

    List<Second> watch(int count) throws IOException, InterruptedException {
        List<Second> seconds = new ArrayList<>();
        while (seconds.size() < count) {
            seconds.add(next());
        }
        return seconds;
    }

    /** Watches up to and including the first second that is the {@code last}. */
    List<Second> watchUntil(String event, Predicate<Second> last) throws IOException, InterruptedException {
        List<Second> seconds = new ArrayList<>();
        while (seconds.size() < LONGEST_WAIT_SECONDS) {
            Second second = next();
            seconds.add(second);
            if (last.test(second)) {
                return seconds;
            }
        }
        throw new IOException("the run has waited " + LONGEST_WAIT_SECONDS + " s in vain for " + event);
    }

    private Second next() throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(1);
        program.order("sample");
        long[] numbers =
                program.await("sampled").stream().mapToLong(Long::parseLong).toArray();
        return new Second(numbers[0], numbers[1] / 1e3, numbers[2] / 1e3, numbers[3]);
    }
}
