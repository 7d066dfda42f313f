package io.concordat.acceptance.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Plants bugs one at a time, and prints a line for each: "ID caught: REASON" or "ID missed: REASON". It runs in the
 * root of a compiled checkout, and leaves the classes and logs of each bug in OUT/ID.
 *
 * <p>The arguments are OUT, and then ids or modules; without any, all bugs are planted. The property "seeds" limits
 * each simulation. The property "sim" holds options of a simulation that replaces the checks that the bugs name.
 * The property "changed" names a file with one path in each line; only bugs that concern those paths are planted.
 */
public final class PlantedBugs {
    private PlantedBugs() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Checkout checkout = new Checkout(Path.of(""));
        try {
            if (arguments.length == 0) {
                throw new IllegalArgumentException("usage: PlantedBugs OUT [ID | MODULE]...");
            }
            List<Bug> bugs = select(checkout.bugs(), List.of(arguments).subList(1, arguments.length));
            String changed = System.getProperty("changed");
            if (changed != null) {
                bugs = checkout.bugsConcerning(Files.readAllLines(Path.of(changed))).stream()
                        .filter(bugs::contains)
                        .toList();
                if (bugs.isEmpty()) {
                    System.err.println("no selected bug concerns the changed files");
                    return;
                }
            }
            String simulation = System.getProperty("sim");
            if (simulation != null) {
                bugs = bugs.stream()
                        .map(bug -> bug.onlySimulated(List.of(simulation.split(" +"))))
                        .toList();
            }
            System.exit(
                    run(checkout, bugs, Path.of(arguments[0])).values().stream().allMatch(Verdict::caught) ? 0 : 7);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
        }
    }

    static List<Bug> select(List<Bug> all, List<String> names) {
        for (String name : names) {
            if (all.stream()
                    .noneMatch(bug -> bug.id().equals(name) || bug.module().equals(name))) {
                throw new IllegalArgumentException("'" + name + "' is neither a bug nor a module that has bugs");
            }
        }
        return all.stream()
                .filter(bug -> names.isEmpty() || names.contains(bug.id()) || names.contains(bug.module()))
                .toList();
    }

    static Map<String, Verdict> run(Checkout checkout, List<Bug> bugs, Path out)
            throws IOException, InterruptedException {
        Variant control = new Variant(
                checkout, Files.createDirectories(out).resolve("control"), unchangedSources(checkout, bugs));
        TestTrial tests = new TestTrial(
                control,
                bugs.stream().flatMap(bug -> bug.testsIn(checkout).stream()).toList());
        SimulationTrial simulator = new SimulationTrial(control, Integer.getInteger("seeds", 1000));
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        for (Bug bug : bugs) {
            List<Verdict> checks = new ArrayList<>();
            try {
                Variant planted = new Variant(checkout, out.resolve(bug.id()), bug.applyTo(checkout));
                if (!bug.tests().isEmpty()) {
                    checks.add(tests.judge(planted, bug.testsIn(checkout)));
                }
                if (!bug.simulation().isEmpty()) {
                    checks.add(simulator.judge(planted, bug.simulation(), bug.breaks()));
                }
            } catch (IllegalArgumentException e) {
                checks.add(new Verdict(false, String.valueOf(e.getMessage())));
            }
            Verdict verdict = checks.stream().reduce(Verdict::and).orElseThrow();
            System.out.println(bug.id() + (verdict.caught() ? " caught: " : " missed: ") + verdict.reason());
            verdicts.put(bug.id(), verdict);
        }
        return verdicts;
    }

    /** The control is compiled like the bugs, so that a failure cannot come from the way they are planted. */
    private static Map<Path, String> unchangedSources(Checkout checkout, List<Bug> bugs) {
        return bugs.stream()
                .flatMap(bug -> bug.patches().stream().map(patch -> checkout.source(bug.module(), patch.file())))
                .distinct()
                .collect(Collectors.toMap(file -> file, Checkout::read));
    }
}
