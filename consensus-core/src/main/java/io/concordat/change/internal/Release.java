package io.concordat.change.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The number of this build, which nodes report in their status. */
public final class Release {
    /** The version of the Maven artifacts; a test compares the two. */
    public static final String NUMBER = "0.15.0";

    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\b");

    private Release() {}

    /** False if {@code reported} is no number of a release. */
    public static boolean isAtLeast(String reported, int major, int minor) {
        Matcher number = FORM.matcher(reported);
        if (!number.lookingAt()) {
            return false;
        }
        int order = Integer.compare(Integer.parseInt(number.group(1)), major);
        return order > 0 || (order == 0 && Integer.parseInt(number.group(2)) >= minor);
    }

    /**
     * The release of a node. Releases before 0.4 report no number, and 0.3 was the first that could change its
     * configuration. Nodes of 0.1 do not talk to later clients.
     */
    public static String of(String reported, boolean changes) {
        if (!reported.isEmpty()) {
            return reported;
        }
        return changes ? "0.3" : "0.2";
    }
}
