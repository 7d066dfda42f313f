package io.concordat.change.internal;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.machine.internal.MachineOnDisk;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Warns of versions whose numbers contradict their order. A version is any text, and the one that is hosted last is the
 * newest. But if "1" follows "2", or "1.9" follows "1.10", a call of {@code host} is probably in the wrong place.
 */
public final class VersionOrder {
    private static final String RULE =
            ". The version that is hosted last counts as the newest, so host the oldest first";

    private VersionOrder() {}

    /** A warning for each version of the group or type {@code name} that is hosted after a higher one. */
    public static List<String> ofHosted(String name, List<String> versions) {
        List<String> warnings = new ArrayList<>();
        for (int i = 1; i < versions.size(); i++) {
            String later = versions.get(i);
            versions.subList(0, i).stream()
                    .filter(earlier -> falls(earlier, later))
                    .findFirst()
                    .ifPresent(earlier -> warnings.add(warning(name, earlier, later)));
        }
        return warnings;
    }

    /** A warning for each state machine, type and service whose version is lower in {@code next}. */
    public static List<String> ofChange(Configuration present, Configuration next) {
        Map<String, String> after = versions(next);
        List<String> warnings = new ArrayList<>();
        versions(present).forEach((name, from) -> {
            String to = after.getOrDefault(name, from);
            if (falls(from, to)) {
                warnings.add(warning(name, from, to));
            }
        });
        return List.copyOf(warnings);
    }

    /** The active versions: first by type, then by group, or by names such as {@code main/counter} for services. */
    public static Map<String, String> versions(Configuration of) {
        Map<String, String> versions = new LinkedHashMap<>(of.types());
        for (GroupDefinition group : of.groups()) {
            if (of.typeOf(group).isPresent()) {
                continue;
            }
            for (int i = 0; i < group.versions().size(); i++) {
                String service =
                        group.services().isEmpty() ? "" : "/" + group.services().get(i);
                versions.put(group.name() + service, group.versions().get(i));
            }
        }
        return versions;
    }

    private static String warning(String name, String from, String to) {
        // Administrators read this before they approve a change, so a name must not forge a line.
        return "upgrading takes '" + name.replaceAll("[^ -~]", "?") + "' from version " + from + " down to " + to
                + RULE;
    }

    private static boolean falls(String earlier, String later) {
        String from = MachineOnDisk.ownVersion(earlier);
        String to = MachineOnDisk.ownVersion(later);
        if (from.equals(to)) {
            // There is no way from the disk back to the heap.
            return isNumeric(from) && earlier.length() > later.length();
        }
        return isNumeric(from) && isNumeric(to) && Arrays.compare(numbers(from), numbers(to)) > 0;
    }

    private static boolean isNumeric(String version) {
        return version.matches("[0-9]+(\\.[0-9]+){0,9}");
    }

    /** Without zeros at the end, because "2.0" is not higher than "2". */
    private static BigInteger[] numbers(String version) {
        return Stream.of(version.replaceFirst("(\\.0+)+$", "").split("\\.", -1))
                .map(BigInteger::new)
                .toArray(BigInteger[]::new);
    }
}
