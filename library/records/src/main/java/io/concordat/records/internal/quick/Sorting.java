package io.concordat.records.internal.quick;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Orders the elements of sets and the entries of maps. */
final class Sorting {
    private static final int FEW = 8;

    private Sorting() {}

    /** Null if the order leaves a choice, as between the decimals 1.0 and 1.00. May change {@code elements}. */
    static <T> @Nullable List<T> withoutTies(List<T> elements, Function<T, Object> key, Comparator<Object> order) {
        boolean texts = elements.size() > FEW && key.apply(elements.get(0)) instanceof String;
        List<T> sorted = texts ? roughly(elements, key) : elements;
        if (rises(sorted, key, order)) {
            return sorted;
        }
        sorted.sort(Comparator.comparing(key, order));
        return rises(sorted, key, order) ? sorted : null;
    }

    private static <T> boolean rises(List<T> elements, Function<T, Object> key, Comparator<Object> order) {
        for (int i = 1; i < elements.size(); i++) {
            if (order.compare(key.apply(elements.get(i - 1)), key.apply(elements.get(i))) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Sorts by four characters after the common prefix. That is often enough, and numbers sort much faster. */
    private static <T> List<T> roughly(List<T> elements, Function<T, Object> key) {
        String prefix = (String) key.apply(elements.get(0));
        for (T element : elements) {
            String text = (String) key.apply(element);
            if (!text.startsWith(prefix)) {
                prefix = prefix.substring(0, Arrays.mismatch(prefix.toCharArray(), text.toCharArray()));
            }
        }
        long[] ranks = new long[elements.size()];
        for (int i = 0; i < ranks.length; i++) {
            String text = (String) key.apply(elements.get(i));
            long rank = 0;
            for (int at = prefix.length(); at < prefix.length() + Integer.BYTES; at++) {
                rank = (rank << Byte.SIZE) | (at < text.length() ? Math.min(text.charAt(at), Byte.MAX_VALUE) : 0);
            }
            ranks[i] = (rank << Integer.SIZE) | i;
        }
        Arrays.sort(ranks);
        List<T> sorted = new ArrayList<>(ranks.length);
        for (long rank : ranks) {
            sorted.add(elements.get((int) rank));
        }
        return sorted;
    }
}
