package io.concordat.benchmark.turns;

import io.concordat.benchmark.turns.SteadyWriter.Second;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * The suites failover and snapshot, which measure how long writes pause. Only one system runs at a time, because the
 * background work of another one would cause pauses too. Ends with status 1 if a measurement has failed.
 */
public final class Pauses {
    private static final int FAILOVER_WRITES_PER_SECOND = 100;

    /** The heartbeats of jgroups-raft are so far apart. A fault may fall anywhere between two of them. */
    private static final int HEARTBEAT_SECONDS = 8;

    /** A snapshot counts only if it is completed so late in the measured time that it has also begun in it. */
    private static final int LONGEST_SNAPSHOT_SECONDS = 15;

    /** After the event, a second election or the removal of the old log may cause another pause. */
    private static final int AFTERMATH_SECONDS = 3;

    private final Plan plan = Plan.ofProperties();
    private final Map<String, Map<Contender, List<Double>>> millis = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    private interface Measurement {
        void take(RunningSystem running, Path directory) throws IOException, InterruptedException;
    }

    private Pauses() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Pauses pauses = new Pauses();
        pauses.run();
        String table = pauses.table();
        Files.writeString(Plan.path("results").resolveSibling("table.markdown"), table);
        System.out.print(table);
        System.exit(pauses.failures.isEmpty() ? 0 : 1);
    }

    private void run() throws InterruptedException {
        if (plan.suite() == Suite.SNAPSHOT) {
            onEachSystem("snapshot", this::snapshots);
            return;
        }
        for (int pass = 1; pass <= plan.passes(); pass++) {
            for (String fault : Plan.list("points")) {
                onEachSystem(fault + "-" + pass, (running, directory) -> failover(running, fault.equals("kill")));
            }
        }
    }

    /** Each measurement gets a new cluster. */
    private void onEachSystem(String name, Measurement measurement) throws InterruptedException {
        for (Contender system : plan.systems()) {
            System.err.println("benchmark: " + name + " of " + system.label);
            Path directory = Plan.path("data").resolve(system.option() + "-" + name);
            try {
                RunningSystem running = new Launch(system, Plan.number("base-port"), plan, directory).start();
                try {
                    for (int turn = 0; turn < plan.warmUps(); turn++) {
                        Turn warmUp = Turn.of(running.turn(plan.points().get(0), plan, () -> 0));
                        System.err.println("  " + warmUp.summary());
                    }
                    measurement.take(running, directory);
                } finally {
                    running.kill();
                }
            } catch (IOException e) {
                failures.add(name + " of " + system.label + " has failed: " + e.getMessage() + ".");
                System.err.println("benchmark: " + failures.get(failures.size() - 1));
            }
        }
    }

    private void failover(RunningSystem running, boolean kills) throws IOException, InterruptedException {
        Loader survivor = running.follower();
        SteadyWriter writer = new SteadyWriter(survivor, FAILOVER_WRITES_PER_SECOND);
        writer.watch(2 + ThreadLocalRandom.current().nextInt(HEARTBEAT_SECONDS));
        writer.watchUntil("steady answers", Pauses::isSteady);
        Loader leader = running.leader();
        if (leader.equals(survivor)) {
            throw new IOException("the leader has changed before the fault");
        }
        leader.signal(kills ? "KILL" : "STOP");
        // The first second may still have answers of the old leader.
        List<Second> seconds = writer.watch(1);
        seconds.addAll(writer.watchUntil("a new leader", second -> second.answered() > 0));
        seconds.addAll(writer.watch(AFTERMATH_SECONDS));
        seconds.addAll(writer.watchUntil("steady answers", Pauses::isSteady));
        add(kills ? "leader killed" : "leader frozen", running.system, most(seconds, Second::pauseMillis));
    }

    private static boolean isSteady(Second second) {
        return second.failed() == 0 && second.pauseMillis() < 250;
    }

    private void snapshots(RunningSystem running, Path directory) throws IOException, InterruptedException {
        SteadyWriter writer = new SteadyWriter(running.leader(), Plan.number("points"));
        // The members may still be writing a snapshot of the warm-up.
        writer.watch(LONGEST_SNAPSHOT_SECONDS);
        for (int pass = 1; pass <= plan.passes(); pass++) {
            List<Second> seconds = writer.watch(LONGEST_SNAPSHOT_SECONDS);
            Instant earliest = Instant.now();
            seconds.addAll(writer.watchUntil(
                    "a snapshot of each member", second -> SnapshotFiles.allNewerThan(earliest, directory)));
            seconds.addAll(writer.watch(AFTERMATH_SECONDS));
            System.err.println("  the longest pause in each second, in ms: "
                    + numbers(seconds.stream().map(Second::pauseMillis).toList()));
            long failed = seconds.stream().mapToLong(Second::failed).sum();
            if (failed > 0) {
                failures.add("In pass " + pass + ", " + failed + " writes of " + running.system.label + " failed.");
            }
            add("longest pause", running.system, most(seconds, Second::pauseMillis));
            add("slowest write", running.system, most(seconds, Second::slowestMillis));
            double usual = Results.median(seconds.stream().mapToDouble(Second::pauseMillis));
            add("longest pause of the median second", running.system, usual);
        }
    }

    private static double most(List<Second> seconds, ToDoubleFunction<Second> metric) {
        return seconds.stream().mapToDouble(metric).max().orElseThrow();
    }

    private void add(String metric, Contender system, double value) {
        System.err.printf(Locale.ROOT, "  %s: %,.0f ms%n", metric, value);
        millis.computeIfAbsent(metric, any -> new LinkedHashMap<>())
                .computeIfAbsent(system, any -> new ArrayList<>())
                .add(value);
    }

    private String table() {
        List<String> lines = new ArrayList<>(List.of(plan.suite().title + ".", Plan.text("machine") + "."));
        lines.addAll(failures);
        lines.add("\n| ms | system | median | worst | each pass |\n|---|---|--:|--:|---|");
        millis.forEach((metric, systems) -> systems.forEach((system, passes) -> lines.add(String.format(
                Locale.ROOT,
                "| %s | %s | %,.0f | %,.0f | %s |",
                metric,
                system.label,
                Results.median(passes.stream().mapToDouble(Double::doubleValue)),
                Collections.max(passes),
                numbers(passes)))));
        return String.join("\n", lines) + "\n";
    }

    private static String numbers(List<Double> values) {
        return values.stream().map(value -> Long.toString(Math.round(value))).collect(Collectors.joining(" "));
    }
}
