package io.concordat.acceptance.bugs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Decides whether the simulator finds a bug. A seed counts only if it breaks an expected invariant, does so again when
 * it is replayed, and passes without the bug.
 */
record SimulationTrial(Variant control, int seeds) {
    private static final Pattern VIOLATION = Pattern.compile("\\bseed (\\d+) broke ([a-z-]+)");
    private static final Duration LIMIT = Duration.ofHours(1);

    Verdict judge(Variant planted, List<String> options, List<String> invariants)
            throws IOException, InterruptedException {
        Path search = planted.file("search.log");
        int status = simulate(planted, options, "--seeds=1.." + seeds, search);
        Optional<MatchResult> first = VIOLATION
                .matcher(Files.readString(search))
                .results()
                .min(Comparator.comparingLong(violation -> Long.parseLong(violation.group(1))));
        if (first.isEmpty()) {
            return new Verdict(false, status == 0 ? seeds + " seeds pass" : "the simulator failed; see " + search);
        }
        String found = first.get().group();
        String seed = "--seed=" + first.get().group(1);
        if (!invariants.contains(first.get().group(2))) {
            return new Verdict(false, found + " instead of " + String.join(" or ", invariants));
        }
        Path replay = planted.file("replay.log");
        simulate(planted, options, seed, replay);
        if (!Files.readString(replay).contains(found)) {
            return new Verdict(false, found + ", but not when it was replayed");
        }
        if (simulate(control, options, seed, planted.file("control.log")) != 0) {
            return new Verdict(false, found + ", but it fails even without the bug");
        }
        return new Verdict(true, found);
    }

    private static int simulate(Variant variant, List<String> options, String seeds, Path log)
            throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("io.concordat.cli.Main", "sim", "--stop-at-first", "--shrink=0s", seeds));
        arguments.addAll(options);
        return variant.java("cli", arguments, log, LIMIT);
    }
}
