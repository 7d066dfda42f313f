package io.concordat.storage.internal.store;

import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The empty ranges after the last keys of maps that grow at their ends, such as an outbox or a trail. The digest needs
 * the old value of each written key, and in such a range there is none to read. Not thread-safe.
 *
 * <p>Now and then, the range after a missing key is looked up. It stays only while keys fall into it. {@link KeyGaps}
 * would also keep the range before each new key, and soon hold nothing else.
 */
final class AppendPoints {
    private static final int MOST = 8;
    private static final int LONGEST_KEY = 256;

    /** A prime, so that the samples reach each of the maps that a command writes in turn. */
    private static final int SAMPLE = 1_021;

    private final List<Gap> gaps = new ArrayList<>();
    private long misses;

    /** No key lies strictly between the bounds. */
    private static final class Gap {
        Bytes after;
        final @Nullable Bytes before;

        /** Whether it has spared a read since the last sample. */
        boolean used;

        Gap(Bytes after, @Nullable Bytes before) {
            this.after = after;
            this.before = before;
        }

        boolean contains(Bytes key) {
            return key.compareTo(after) > 0 && (before == null || key.compareTo(before) < 0);
        }
    }

    boolean lacks(Bytes key) {
        for (Gap gap : gaps) {
            if (gap.contains(key)) {
                gap.used = true;
                return true;
            }
        }
        return false;
    }

    /** A read of the database has found nothing. Returns whether the caller should {@link #learn} from it. */
    boolean missed() {
        return ++misses % SAMPLE == 0;
    }

    /** {@code next} is the first key after {@code missing}; null if there is none. */
    void learn(Bytes missing, @Nullable Bytes next) {
        gaps.removeIf(gap -> !gap.used);
        gaps.forEach(gap -> gap.used = false);
        if (gaps.size() == MOST || missing.length() > LONGEST_KEY || (next != null && next.length() > LONGEST_KEY)) {
            return;
        }
        // The caller may reuse its array.
        gaps.add(new Gap(Bytes.wrap(missing.toArray()), next));
    }

    void stored(Bytes key) {
        if (key.length() > LONGEST_KEY) {
            gaps.removeIf(gap -> gap.contains(key));
        }
        for (Gap gap : gaps) {
            if (gap.contains(key)) {
                gap.after = key;
            }
        }
    }
}
