package io.concordat.acceptance.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether tests catch a bug. A failure counts only if the same test passes without the bug. */
final class TestTrial {
    private static final Duration LIMIT_PER_TEST = Duration.ofMinutes(3);

    private final Set<NamedTest> failingAnyway = new HashSet<>();

    /** Runs all tests once without any bug, which takes one JVM per module if they pass. */
    TestTrial(Variant control, List<NamedTest> tests) throws IOException, InterruptedException {
        for (List<NamedTest> rest : byModule(tests)) {
            while (!rest.isEmpty()) {
                Optional<NamedTest> failed = firstFailure(control, rest);
                failed.ifPresent(failingAnyway::add);
                rest = failed.isEmpty() ? List.of() : rest.subList(rest.indexOf(failed.get()) + 1, rest.size());
            }
        }
    }

    Verdict judge(Variant planted, List<NamedTest> tests) throws IOException, InterruptedException {
        for (NamedTest test : tests) {
            if (failingAnyway.contains(test)) {
                return new Verdict(false, test.shortName() + " does not pass even without the bug");
            }
        }
        for (List<NamedTest> ofModule : byModule(tests)) {
            Optional<NamedTest> failed = firstFailure(planted, ofModule);
            if (failed.isPresent()) {
                return new Verdict(true, failed.get().shortName() + " fails");
            }
        }
        return new Verdict(false, "its tests pass");
    }

    private static Collection<List<NamedTest>> byModule(List<NamedTest> tests) {
        return tests.stream()
                .distinct()
                .collect(Collectors.groupingBy(NamedTest::module, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private static Optional<NamedTest> firstFailure(Variant variant, List<NamedTest> tests)
            throws IOException, InterruptedException {
        NamedTest first = tests.get(0);
        Path progress = Files.writeString(variant.file("current-test"), "");
        Path log = variant.file(first.shortName() + ".log");
        List<String> arguments =
                new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", TestProcess.class.getName(), progress.toString()));
        tests.forEach(test -> arguments.add(test.selector()));
        if (variant.java(first.module(), arguments, log, LIMIT_PER_TEST.multipliedBy(tests.size())) == 0) {
            return Optional.empty();
        }
        String current = Files.readString(progress);
        return Optional.of(tests.stream()
                .filter(test -> test.selector().equals(current))
                .findFirst()
                .orElseThrow(() -> new IOException("the tests did not start; see " + log)));
    }
}
