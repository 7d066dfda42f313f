package io.concordat.cli.gates;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The order of the internal packages of a module: each uses only those that follow it. A package {@code legacy} stands
 * beside the order, because it implements old rules for the packages that choose them.
 */
final class PackageOrder {
    static final Map<String, String> TOP_DOWN = Map.of(
            "client",
            "group change approval survey feed core session reads routing link",
            "node",
            "restore local founding forming http member meters directory code process",
            "net",
            "peer client guest handshake trust tls certificate frame socket text",
            "simulation",
            "shrinking twins restore robustness faults clients cluster monitor world plan byzantine invariants machines"
                    + " network disk cpu protocol time");

    private static final Pattern INTERNAL =
            Pattern.compile("io\\.concordat\\.([a-z]+)\\.internal\\.(?!legacy)([a-z]+)(\\..*)?");

    private PackageOrder() {}

    /** The uses that point upwards, and the packages that have no place in {@code orders}. */
    static List<String> violations(Iterable<JavaClass> classes, Map<String, String> orders) {
        Set<String> found = new TreeSet<>();
        for (JavaClass user : classes) {
            Matcher from = INTERNAL.matcher(user.getPackageName());
            if (!from.matches() || !orders.containsKey(from.group(1))) {
                continue;
            }
            List<String> order = List.of(orders.get(from.group(1)).split(" "));
            if (!order.contains(from.group(2))) {
                found.add(user.getPackageName() + " has no place in the order");
            }
            for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
                JavaClass used = dependency.getTargetClass().getBaseComponentType();
                Matcher to = INTERNAL.matcher(used.getPackageName());
                if (to.matches()
                        && to.group(1).equals(from.group(1))
                        && order.indexOf(to.group(2)) < order.indexOf(from.group(2))) {
                    found.add(user.getName() + " uses " + used.getName());
                }
            }
        }
        return List.copyOf(found);
    }
}
