package io.concordat.change.internal.parts;

import java.util.ArrayList;
import java.util.List;

/** How the names begin that rights can have in a group of services. */
public final class ServiceRights {
    /** Before a limiter's name, for the right to say which limit holds. No right to take tokens covers it. */
    public static final String RATE_LIMITS = "rate-limits/";

    private ServiceRights() {}

    public static List<String> beginnings(List<String> services) {
        List<String> all = new ArrayList<>();
        services.forEach(service -> all.add(service + "/"));
        if (services.contains("limiter")) {
            all.add(RATE_LIMITS);
        }
        return all;
    }

    /** Whether a name in a group with {@code services} may begin with {@code prefix}. */
    public static boolean mayCover(String prefix, List<String> services) {
        return services.isEmpty()
                || beginnings(services).stream()
                        .anyMatch(start -> start.startsWith(prefix) || prefix.startsWith(start));
    }
}
