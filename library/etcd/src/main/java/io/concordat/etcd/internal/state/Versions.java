package io.concordat.etcd.internal.state;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The places of one key's events, oldest first.
 *
 * <p>Each instance is immutable. Successive ones share an array, of which each reads only its own slots, so a key with
 * a long history costs O(1) for each write. Only the newest instance may be extended.
 */
final class Versions {
    static final Versions NONE = new Versions(new long[0], 0, 0);

    /** Pairs of a revision and a part. The part of a delete is stored as its complement, which is negative. */
    private final long[] slots;

    private final int from;
    private final int to;

    private Versions(long[] slots, int from, int to) {
        this.slots = slots;
        this.from = from;
        this.to = to;
    }

    Versions with(Place place, boolean delete) {
        int used = to - from;
        Versions roomy = to < slots.length
                ? this
                : new Versions(Arrays.copyOfRange(slots, from, to + Math.max(2, used)), 0, used);
        roomy.slots[roomy.to] = place.revision();
        roomy.slots[roomy.to + 1] = delete ? ~place.part() : place.part();
        return new Versions(roomy.slots, roomy.from, roomy.to + 2);
    }

    Versions withoutOldest() {
        int used = to - from - 2;
        return used * 4 < slots.length
                ? new Versions(Arrays.copyOfRange(slots, from + 2, to), 0, used)
                : new Versions(slots, from + 2, to);
    }

    boolean isEmpty() {
        return from == to;
    }

    Place oldest() {
        return placeAt(from);
    }

    Place newest() {
        return placeAt(to - 2);
    }

    /** The put that is in force just before {@code limit}; null if the key does not exist then. */
    @Nullable
    Place before(Place limit) {
        int low = from;
        int high = to;
        // Most reads want the newest.
        for (int probe = to - 2; low < high; probe = (low + high) / 4 * 2) {
            Place place = placeAt(probe);
            if (place.revision() < limit.revision()
                    || (place.revision() == limit.revision() && place.part() < limit.part())) {
                low = probe + 2;
            } else {
                high = probe;
            }
        }
        return low == from || slots[low - 1] < 0 ? null : placeAt(low - 2);
    }

    private Place placeAt(int slot) {
        int part = (int) slots[slot + 1];
        return new Place(slots[slot], part < 0 ? ~part : part);
    }
}
