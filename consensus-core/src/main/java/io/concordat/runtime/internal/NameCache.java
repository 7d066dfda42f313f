package io.concordat.runtime.internal;

import java.security.Security;

/** The JDK's cache of host names. It belongs to the whole JVM, so only Concordat's own processes change it. */
public final class NameCache {
    private static final String ANSWERS = "networkaddress.cache.ttl";
    private static final String FAILURES = "networkaddress.cache.negative.ttl";

    private NameCache() {}

    /**
     * Keeps answers and failures for a second in place of 30 and 10, because a pod has a new address after each
     * restart. A time that the operator has chosen stays. Call it before the first lookup.
     */
    public static void shorten() {
        if (Security.getProperty(ANSWERS) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(ANSWERS, "1");
            Security.setProperty(FAILURES, "1");
        }
    }
}
