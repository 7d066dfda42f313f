package io.concordat.simulation;

/** Tests with the tag "seeds" run a few seeds in every build, and more with {@code -Pnightly}. */
public final class Seeds {
    private Seeds() {}

    public static long last(long inEveryBuild, long nightly) {
        return Boolean.getBoolean("concordat.nightly") ? nightly : inEveryBuild;
    }
}
