package io.concordat.change.internal;

/** The number of this build, which nodes report in their status. */
public final class Release {
    /** The version of the Maven artifacts; a test compares the two. */
    public static final String NUMBER = "0.14.0";

    private Release() {}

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
