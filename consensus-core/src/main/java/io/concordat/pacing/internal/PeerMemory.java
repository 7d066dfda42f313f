package io.concordat.pacing.internal;

/**
 * Memory that one peer may fill for one purpose, in all groups of a node together. The groups divide it as the parts of
 * a {@link Budget} do, so one group gets half at most. Several blocked groups can still use it up. Therefore each group
 * also has a reserve, which is an equal part of a further quarter. Thread-safe.
 */
public final class PeerMemory {
    private final Budget whole = new Budget(0);
    private volatile long reserve;

    void resize(long bytes, int groups) {
        whole.resize(bytes);
        reserve = allReserves() / Math.max(1, groups);
    }

    long capacity() {
        return whole.mostAtOnce() + allReserves();
    }

    private long allReserves() {
        return whole.mostAtOnce() / 4;
    }

    long taken() {
        return whole.taken();
    }

    public Part newPart() {
        return new Part();
    }

    /** What one group holds. The group must give it back when it ends. */
    public final class Part {
        private final Budget own = whole.part();

        private Part() {}

        /** Takes {@code bytes}, or nothing. The last message may exceed the bound, so that none is too large. */
        public boolean take(long bytes) {
            boolean fits = own.left() > 0 || own.taken() + bytes <= reserve;
            if (fits) {
                own.add(bytes);
            }
            return fits;
        }

        public void giveBack(long bytes) {
            own.giveBack(bytes);
        }

        /** Replaces the amount, without checking the bound. Only for a part that a single loop uses. */
        public void set(long bytes) {
            own.add(bytes - own.taken());
        }
    }
}
