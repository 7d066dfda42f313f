package io.concordat.acceptance.bugs;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A mistake in the production code, and what must catch it.
 *
 * @param tests names of the form "Class.method", of which at least one must fail
 * @param simulation options with which the simulator must find the bug; empty if it need not
 * @param breaks the invariants that count if the simulator reports them
 */
record Bug(
        String id,
        String module,
        String what,
        List<String> tests,
        List<String> simulation,
        List<String> breaks,
        List<Patch> patches) {
    /** The text of each affected source file, with the bug in it. */
    Map<Path, String> applyTo(Checkout checkout) {
        Map<Path, String> changed = new TreeMap<>();
        for (Patch patch : patches) {
            Path file = checkout.source(module, patch.file());
            changed.put(file, patch.applyTo(changed.computeIfAbsent(file, Checkout::read)));
        }
        return changed;
    }

    Bug onlySimulated(List<String> options) {
        return new Bug(id, module, what, List.of(), options, breaks, patches);
    }

    List<NamedTest> testsIn(Checkout checkout) {
        return tests.stream().map(checkout::test).toList();
    }
}
