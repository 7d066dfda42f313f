package io.concordat.jepsen.history;

import java.util.Arrays;

/** The line, the {@code :index} and the text of each event, by its position in the history. */
final class EventPlaces {
    final EventTexts keys = new EventTexts();
    final EventTexts values = new EventTexts();

    private long[] pairs = new long[64];
    private int size;

    void add(long line, long index) {
        if (size == pairs.length) {
            pairs = Arrays.copyOf(pairs, size / 4 * 6);
        }
        pairs[size++] = line;
        pairs[size++] = index;
    }

    int events() {
        return size / 2;
    }

    long line(int position) {
        return position >= 0 && position < events() ? pairs[2 * position] : -1;
    }

    long index(int position) {
        return position >= 0 && position < events() ? pairs[2 * position + 1] : -1;
    }
}
