package io.concordat.platform.internal;

import java.security.Security;
import java.util.Map;

/** The JDK's cache of host names. It belongs to the whole JVM, so only Concordat's own processes change it. */
public final class NameCache {
    private static final String ANSWERS = "networkaddress.cache.ttl";
    private static final String FAILURES = "networkaddress.cache.negative.ttl";

    private NameCache() {}

    /**
     * Security properties that keep answers and failures for a second in place of 30 and 10, because a pod has a new
     * address after each restart. A time that the operator has chosen stays. Set them before the first lookup.
     */
    public static Map<String, String> shortTimes() {
        boolean chosen = Security.getProperty(ANSWERS) != null || System.getProperty("sun.net.inetaddr.ttl") != null;
        return chosen ? Map.of() : Map.of(ANSWERS, "1", FAILURES, "1");
    }
}
