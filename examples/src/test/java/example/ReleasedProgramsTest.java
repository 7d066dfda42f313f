package example;

import static example.ManualPrograms.ROOT;
import static java.util.stream.Collectors.joining;

import example.ManualPrograms.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The programs of the last release's manual still compile and run. They are frozen copies, so that an edit of the
 * manual cannot hide a break. Change a copy only by an upgrade step of the changelog.
 */
@Tag("slow")
class ReleasedProgramsTest {
    private static final Path FROZEN = ROOT.resolve("checks/release/programs-0.15");

    /** The classes of each example that need no arguments. */
    private static final Map<String, List<String>> RUNNABLE = Map.of(
            "bank", List.of(),
            "clone", List.of("example.Payments", "example.Pages", "example.Shards", "example.WordCounts"),
            "fixed-leader", List.of("fixedleader.FixedLeaderTest"),
            "job-queue", List.of("jobs.JobQueueTest"),
            "ledger", List.of("example.LedgerTest"),
            "tenants", List.of("tenants.MetadataTest"));

    @TempDir
    Path home;

    /** Other tests run the programs that the manual still has. */
    @Test
    void allCompileAndThoseThatTheManualHasChangedRun() throws Exception {
        Set<String> today = new HashSet<>(ManualPrograms.sources(ROOT.resolve("examples")));
        for (Path page : ManualPrograms.pages()) {
            today.addAll(ManualPrograms.blocks(page));
        }
        compileAllAndRunAllBut(today);
    }

    @Test
    @Tag("nightly")
    void allRun() throws Exception {
        compileAllAndRunAllBut(Set.of());
    }

    private void compileAllAndRunAllBut(Set<String> testedElsewhere) throws Exception {
        ManualPrograms programs = new ManualPrograms(home, withoutTodaysExamples());
        String ledger = Files.readString(FROZEN.resolve("pages/readme/Ledger.java"));
        for (Path page : folders("pages")) {
            List<String> sources = ManualPrograms.sources(page);
            Program program = programs.compilePage("page-" + page.getFileName(), sources, ledger);
            if (!testedElsewhere.containsAll(sources)) {
                programs.add(program);
            }
        }
        for (Path example : folders("examples")) {
            String name = example.getFileName().toString();
            List<String> sources = ManualPrograms.sources(example);
            Path classes = programs.compile("example-" + name, sources);
            if (!testedElsewhere.containsAll(sources) && !RUNNABLE.get(name).isEmpty()) {
                programs.add(new Program(classes, RUNNABLE.get(name), List.of()));
            }
        }
        Path services = Files.createDirectories(home.resolve("example-fixed-leader/META-INF/services"));
        Files.writeString(services.resolve("io.concordat.protocol.ProtocolFactory"), "fixedleader.FixedLeaderFactory");
        programs.runAll();
    }

    /** Their classes have the same names as the frozen ones, and would be loaded first. */
    private static String withoutTodaysExamples() throws Exception {
        Path today = Path.of(Payments.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return Arrays.stream(ManualPrograms.CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).toAbsolutePath().normalize().equals(today))
                .collect(joining(File.pathSeparator));
    }

    private static List<Path> folders(String kind) throws IOException {
        try (Stream<Path> all = Files.list(FROZEN.resolve(kind))) {
            return all.sorted().toList();
        }
    }
}
