package io.concordat.cli.simulate;

import io.concordat.cli.internal.CommandFailed;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A range of seeds or scenarios, both ends included. The runs share nothing, so all cores take part. */
record Seeds(long first, long last) {
    static Seeds of(@Nullable Long seed, @Nullable String range) {
        if ((seed == null) == (range == null)) {
            throw CommandFailed.usage("which seeds?", "either --seed S or --seeds A..B");
        }
        if (seed != null) {
            return new Seeds(seed, seed);
        }
        String[] ends = String.valueOf(range).split("\\.\\.", -1);
        try {
            Seeds found = new Seeds(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
            if (ends.length <= 2 && found.first <= found.last) {
                return found;
            }
        } catch (NumberFormatException e) {
            // Refused below, as other ranges that make no sense.
        }
        throw CommandFailed.usage("'" + range + "' is not a range of seeds", "A..B, such as 1..100");
    }

    long count() {
        return last - first + 1;
    }

    /** Passes each number to {@code run} until that returns false. Returns how many cores took part. */
    int forEach(LongPredicate run) {
        int cores = (int) Math.min(ForkJoinPool.getCommonPoolParallelism() + 1, count());
        AtomicLong taken = new AtomicLong();
        try {
            // In ascending order, so that the first failed seed does not depend on the number of cores.
            IntStream.range(0, cores).parallel().forEach(core -> {
                for (long next = taken.getAndIncrement(); next < count(); next = taken.getAndIncrement()) {
                    if (!run.test(first + next)) {
                        taken.set(count());
                    }
                }
            });
        } catch (RuntimeException | Error e) {
            throw new IllegalStateException("the simulator itself failed: " + e, e);
        }
        return cores;
    }
}
