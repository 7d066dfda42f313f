package io.concordat.change.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The number of this build, which nodes report in their status. */
public final class Release {
    /** The version of the Maven artifacts; a test compares the two. */
    public static final String NUMBER = "0.16.0";

    public static final String PAGE = "docs/operate/older-releases.md";

    /** Of the oldest release that may run beside this one. */
    private static final int OLDEST_MINOR = 14;

    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\.\\d{1,9}");

    private Release() {}

    /** False if {@code reported} is no number of a release. */
    public static boolean isTooOld(String reported) {
        Matcher number = FORM.matcher(reported);
        return number.matches()
                && Integer.parseInt(number.group(1)) == 0
                && Integer.parseInt(number.group(2)) < OLDEST_MINOR;
    }

    /** Why a member that runs {@code release} is refused, and the way out. The member precedes this text. */
    public static String refusal(String release) {
        return "runs release " + release + ", but " + NUMBER + " works only beside 0." + OLDEST_MINOR + " or later."
                + " Upgrade to 0." + OLDEST_MINOR + " first, or stop all members and start them with " + NUMBER
                + ". See " + PAGE;
    }
}
