package io.concordat.config.internal;

/** Writes sizes as configurations hold them. */
public final class ByteSizes {
    private ByteSizes() {}

    /** In the largest unit, up to MiB, that needs no rounding. */
    public static String exact(long bytes) {
        if (bytes % (1 << 20) == 0) {
            return (bytes >> 20) + "MiB";
        }
        return bytes % (1 << 10) == 0 ? (bytes >> 10) + "KiB" : bytes + "B";
    }
}
