package io.concordat.engine.internal.log;

import java.util.Map;
import java.util.TreeMap;

/** How many bytes of entries follow an index of a log. It keeps samples, so it errs on the large side. Thread-safe. */
public final class LogSizes {
    /** By index: the {@link #total} up to there. */
    private final TreeMap<Long, Long> samples = new TreeMap<>();

    private long total;
    private long sampledTotal;
    private long last;

    /** Counts each index once, although a restart executes entries again. */
    public synchronized void add(long index, long bytes, long bytesPerSample) {
        if (index > last) {
            last = index;
            total += bytes;
            if (total - sampledTotal >= bytesPerSample) {
                sampledTotal = total;
                samples.put(index, total);
            }
        }
    }

    public synchronized long bytesAfter(long index) {
        Map.Entry<Long, Long> sample = samples.floorEntry(index);
        return total - (sample == null ? 0 : sample.getValue());
    }

    public synchronized long entriesAfter(long index) {
        return last - index;
    }

    public synchronized void forgetBefore(long index) {
        Long needed = samples.floorKey(index);
        if (needed != null) {
            samples.headMap(needed).clear();
        }
    }
}
