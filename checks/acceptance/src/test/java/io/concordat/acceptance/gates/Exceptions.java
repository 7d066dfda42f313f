package io.concordat.acceptance.gates;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Places that may break a rule, from {@code src/test/resources/house-exceptions.txt}: "RULE: BEGINNING OF THE
 * COMPLAINT # REASON". The list may only shrink: an entry that nothing needs any more is an error too.
 */
final class Exceptions {
    private final Set<String> allowed = new LinkedHashSet<>();
    private final Set<String> used = new LinkedHashSet<>();

    private Exceptions() {}

    static Exceptions read(String rule) {
        Exceptions exceptions = new Exceptions();
        SourceTree.read(SourceTree.root().resolve("checks/acceptance/src/test/resources/house-exceptions.txt"))
                .lines()
                .filter(line -> line.startsWith(rule + ": "))
                .forEach(line -> exceptions.allowed.add(withoutReason(line).substring(rule.length() + 2)));
        return exceptions;
    }

    private static String withoutReason(String line) {
        int reason = line.strip().indexOf(" # ");
        if (reason < 0) {
            throw new IllegalStateException("an exception needs a reason after #: " + line);
        }
        return line.substring(0, reason);
    }

    /** The complaints that no entry covers. */
    List<String> beyond(List<String> complaints) {
        List<String> rest = new ArrayList<>();
        for (String complaint : complaints) {
            List<String> covering =
                    allowed.stream().filter(complaint::startsWith).toList();
            used.addAll(covering);
            if (covering.isEmpty()) {
                rest.add(complaint);
            }
        }
        return rest;
    }

    List<String> unused() {
        return allowed.stream().filter(entry -> !used.contains(entry)).toList();
    }
}
