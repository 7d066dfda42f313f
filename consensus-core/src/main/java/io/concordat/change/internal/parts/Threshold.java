package io.concordat.change.internal.parts;

import io.concordat.config.Settings;

/** The agreed setting that says how many administrators must approve a change. */
public final class Threshold {
    public static final String KEY = "admin.approvals";
    public static final int MOST = 64;

    private Threshold() {}

    /** Throws {@link IllegalArgumentException} if the value is out of range. */
    public static int of(Settings agreed) {
        return (int) agreed.number(KEY, 1, 1, MOST);
    }

    /** Whether no administrator decides alone. */
    public static boolean isJoint(Settings agreed) {
        return of(agreed) > 1;
    }
}
