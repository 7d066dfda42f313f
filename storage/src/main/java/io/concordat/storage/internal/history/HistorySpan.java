package io.concordat.storage.internal.history;

/** Indexes or times from {@code first} up to and including {@code last}. */
public record HistorySpan(long first, long last) {
    public static final HistorySpan EMPTY = new HistorySpan(Long.MAX_VALUE, Long.MIN_VALUE);

    public boolean isEmpty() {
        return first > last;
    }

    public boolean overlaps(long from, long to) {
        return Math.max(first, from) <= Math.min(last, to);
    }

    HistorySpan within(long from, long to) {
        return new HistorySpan(Math.max(first, from), Math.min(last, to));
    }

    public HistorySpan with(long value) {
        return new HistorySpan(Math.min(first, value), Math.max(last, value));
    }
}
