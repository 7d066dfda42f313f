package io.concordat.benchmark.turns;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the suite {@code features}: one process for each release, which take turns at each feature. */
public final class Features {
    private static final List<String> INPUTS = List.of("small", "large");
    private static final String CALLS =
            "write read scan ids outbox idle-outbox listeners idle-listener index index-scan"
                    + " timers counter limiter lock beside-waiting idle-await";
    private static final List<FeatureTable.Case> ALL = Stream.of(
                    cases("embedded", CALLS + " stale-read restart"),
                    cases("remote", CALLS + " clients etcd gateway etcd-itself backup join"),
                    cases("command-line", "write scan counter limiter lock backup"))
            .flatMap(List::stream)
            .toList();
    private static final List<String> OPERATORS = List.of("restart", "backup", "join");
    private static final long NANOS_PER_SINGLE_TURN = TimeUnit.SECONDS.toNanos(3);

    private final Map<String, Process> releases = new LinkedHashMap<>();
    private final FeatureTable table = new FeatureTable();
    private final long millis = Math.round(1_000 * Double.parseDouble(Plan.text("seconds")));

    private Features() {}

    private static List<FeatureTable.Case> cases(String way, String features) {
        return Arrays.stream(features.split(" ", -1))
                .map(feature -> new FeatureTable.Case(feature, way))
                .toList();
    }

    public static void main(String[] arguments) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Plan.number("limit"));
        List<String> inputs = chosen(INPUTS.stream());
        List<String> features = chosen(ALL.stream().map(FeatureTable.Case::feature));
        List<String> ways = chosen(ALL.stream().map(FeatureTable.Case::way));
        for (String point : points()) {
            if (Stream.of(inputs, features, ways).noneMatch(names -> names.contains(point))) {
                System.err.println(
                        "benchmark: --points takes features, ways and inputs, not '" + point + "'; see README.md");
                System.exit(2);
            }
        }
        List<FeatureTable.Case> cases = ALL.stream()
                .filter(each -> each.equals(FeatureTable.WRITE)
                        || (each.equals(FeatureTable.LISTENER)
                                && (features.contains("idle-outbox") || features.contains("idle-await")))
                        || (each.equals(FeatureTable.ETCD) && features.contains("gateway") && ways.contains("remote"))
                        || (features.contains(each.feature()) && ways.contains(each.way())))
                .toList();
        Features run = new Features();
        run.start();
        for (int i = 0; i < inputs.size(); i++) {
            run.measure(inputs.get(i), cases, System.nanoTime() + (end - System.nanoTime()) / (inputs.size() - i));
        }
        String text = run.table.markdown(Plan.text("machine"));
        Files.writeString(Plan.path("results").resolveSibling("table.markdown"), text);
        System.out.print(text);
        System.exit(0);
    }

    private static List<String> points() {
        return Plan.text("points").isEmpty()
                ? List.of()
                : List.of(Plan.text("points").split(",", -1));
    }

    /** The offered points that {@code --points} names, or all if it names none of them. */
    private static List<String> chosen(Stream<String> offered) {
        List<String> all = offered.distinct().toList();
        return Collections.disjoint(all, points())
                ? all
                : all.stream().filter(points()::contains).toList();
    }

    private void start() throws IOException {
        Children children = new Children();
        for (String release : Plan.text("systems").split(",", -1)) {
            String library = Plan.text(release.equals("old") ? "old-library" : "library");
            Path directory = Files.createDirectories(Plan.path("data").resolve(release));
            ProcessBuilder java = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx5g",
                    // The compilers' time is subtracted, so their threads must not end.
                    "-XX:-UseDynamicNumberOfCompilerThreads",
                    "-Xlog:disable",
                    "-Djava.io.tmpdir=" + directory,
                    "-Dbenchmark.program=" + Plan.text("program"),
                    "-Dbenchmark.machines=" + Plan.path("programs").resolve("features/target/classes"),
                    "-Dbenchmark.base-port=" + (Plan.number("base-port") + 50 * releases.size()),
                    "-cp",
                    library + File.pathSeparator + Launch.classPath("features"),
                    "io.concordat.benchmark.features.FeatureProcess");
            if (release.equals("old")) {
                java.environment().put("CONCORDAT_CLASSPATH", library);
            }
            java.directory(directory.toFile())
                    .redirectError(directory.resolve("members.log").toFile());
            releases.put(release, children.start(java));
        }
    }

    /** Makes passes while they fit. Those in the second half of the time count. */
    private void measure(String input, List<FeatureTable.Case> cases, long end) throws IOException {
        for (String release : releases.keySet()) {
            ask(release, input);
        }
        List<FeatureTable.Case> single = cases.stream()
                .filter(each -> each.way().equals("command-line") || OPERATORS.contains(each.feature()))
                .toList();
        List<FeatureTable.Case> repeated = new ArrayList<>(cases);
        repeated.removeAll(single);
        // Every ratio depends on the plain write, so it gets more turns.
        repeated.addAll(Collections.nCopies(repeated.size() / 10, FeatureTable.WRITE));
        long last = end - single.size() * NANOS_PER_SINGLE_TURN;
        long warm = System.nanoTime() + (last - System.nanoTime()) / 2;
        for (boolean more = true; more; ) {
            long began = System.nanoTime();
            Collections.shuffle(repeated);
            FeatureTable pass = pass(input, repeated);
            long now = System.nanoTime();
            more = now + (now - began) < last;
            boolean counts = !more || began + (now - began) / 2 > warm;
            System.err.println("benchmark: a pass with the " + input + " input " + (counts ? "counts" : "warms up"));
            if (counts) {
                table.addAll(pass);
            }
        }
        // These take a second or more each, and would disturb the turns after them.
        table.addAll(pass(input, single));
    }

    private FeatureTable pass(String input, List<FeatureTable.Case> cases) throws IOException {
        FeatureTable pass = new FeatureTable();
        for (FeatureTable.Case each : cases) {
            List<String> order = new ArrayList<>(releases.keySet());
            Collections.shuffle(order);
            if (each.way().equals("command-line") || each.equals(FeatureTable.ETCD)) {
                // There is only the launcher of this build, and only one etcd.
                order.remove("old");
            }
            for (String release : order) {
                String answer = ask(release, each.feature() + " " + each.way() + " " + millis);
                if (!answer.equals("missing")) {
                    pass.add(new FeatureTable.Row(each, input, release), answer);
                }
            }
        }
        return pass;
    }

    private String ask(String release, String order) throws IOException {
        Process process = Objects.requireNonNull(releases.get(release));
        process.outputWriter(StandardCharsets.US_ASCII)
                .append(order)
                .append('\n')
                .flush();
        String answer = process.inputReader(StandardCharsets.US_ASCII).readLine();
        if (answer == null) {
            throw new IOException("the system " + release + " has failed at '" + order + "'");
        }
        return answer;
    }
}
