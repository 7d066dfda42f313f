package io.concordat.change.internal;

/** The number of this build, which nodes report in their status. */
public final class Release {
    /** The version of the Maven artifacts; a test compares the two. */
    public static final String NUMBER = "0.16.0";

    private static final String PAGE = "docs/operate/older-releases.md";

    /** The version of the oldest release that may run beside this one. */
    private static final String OLDEST = "0.15";

    private Release() {}

    /** A hello names its release from 0.15 on, so {@code reported} is empty for all earlier ones. */
    public static boolean isTooOld(String reported) {
        return reported.isEmpty();
    }

    public static String refusalOfNode(int node) {
        return "node " + node + " runs a release before " + OLDEST + ", but " + NUMBER + " works only beside " + OLDEST
                + " or later. Upgrade to " + OLDEST + " first, or stop all members and start them with " + NUMBER
                + ". See " + PAGE;
    }

    public static String refusalOfClient() {
        return "the client is of a release before " + OLDEST + ", which " + NUMBER + " does not serve. Upgrade it to "
                + NUMBER + ". See " + PAGE;
    }
}
