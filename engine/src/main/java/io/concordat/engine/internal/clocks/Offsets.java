package io.concordat.engine.internal.clocks;

/**
 * The offsets that a clock or a date may have, in milliseconds. Two such intervals agree, differ, or leave that open:
 * one that is too wide to refute a value does not confirm it either.
 */
record Offsets(long least, long most) {
    /** Clocks agree if they are at most this far apart. The alert rule has the same value. */
    static final long AGREEMENT = 5_000;

    /** Clocks that are this close count as equal. */
    private static final long PRECISION = 100;

    static Offsets exactly(long offset) {
        return new Offsets(offset, offset);
    }

    boolean isNarrow() {
        return agreesWith(this);
    }

    boolean agreesWith(Offsets other) {
        return Math.max(most, other.most) - Math.min(least, other.least) <= AGREEMENT;
    }

    boolean differsFrom(Offsets other) {
        return Math.max(least, other.least) - Math.min(most, other.most) > AGREEMENT;
    }

    /** The best guess. It is {@code expected} unless that is refuted, so a slow link alone adds no error. */
    long guess(long expected) {
        return expected >= least - PRECISION && expected <= most + PRECISION ? expected : least + (most - least) / 2;
    }
}
