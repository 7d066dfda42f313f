package io.concordat.benchmark.turns;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.HdrHistogram.Histogram;

/**
 * Starts all systems and loads them in short turns, so that a drift of the machine's speed hits all alike. A pass gives
 * each system one turn at each point. Writes the results as lines of JSON. A system that breaks drops out, and the
 * others go on. Ends with status 1 if that has happened, or if a command has failed in a measured pass.
 */
public final class Turns {
    private final Plan plan;
    private final long deadline;
    private final Writer results;
    private final List<RunningSystem> systems = new ArrayList<>();

    /** A system still compiles and flushes after its turn, so no system may always follow the same one. */
    private final Random order = new Random(1);

    private long nanosPerPoint;
    private boolean flawed;

    private Turns(Plan plan, Writer results) {
        this.plan = plan;
        this.deadline = System.nanoTime() + plan.limitOfPasses().toNanos();
        this.results = results;
    }

    public static void main(String[] arguments) throws InterruptedException {
        Plan plan = Plan.ofProperties();
        endAtTheLimit(plan);
        try (Writer results = Files.newBufferedWriter(Plan.path("results"))) {
            Turns turns = new Turns(plan, results);
            turns.run();
            System.exit(turns.flawed ? 1 : 0);
        } catch (IOException e) {
            fail(String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            // The other threads would keep this process, and with it all systems, alive.
            e.printStackTrace();
            fail("the run has failed");
        }
    }

    /** For a system that hangs. A run that is only slow leaves out passes, and ends before. */
    private static void endAtTheLimit(Plan plan) {
        var unused = Executors.newSingleThreadScheduledExecutor()
                .schedule(
                        () -> fail("the time is up; raise --limit, or measure fewer systems"),
                        plan.limit().toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    private static void fail(String reason) {
        System.err.println("benchmark: " + reason);
        System.exit(1);
    }

    private void run() throws IOException, InterruptedException {
        ObjectNode first = line().put("machine", Plan.text("machine")).put("suite", Plan.text("suite"));
        plan.systems().forEach(system -> first.withArray("systems").add(system.label));
        write(first);
        start();
        List<Point> points = plan.undelayedPoints();
        Deque<Delays> later = new ArrayDeque<>(plan.delays());
        // If the time does not suffice, the warm-up is cut first, but it keeps half of the time.
        long half = nanosLeft() / 2;
        for (int pass = 1; pass <= plan.warmUps() && !plan.warmingPoints().isEmpty(); pass++) {
            long needed = pauseNanos(later) + nanosFor(plan.passes() * (points.size() + pointsOf(later)));
            if (!fits(points, Math.min(half, needed))) {
                break;
            }
            warmUp(pass, plan.warmingPoints());
        }
        measure(Delays.NONE, points, later);
        DelaySwitch delaySwitch = new DelaySwitch();
        while (!later.isEmpty()) {
            Delays delays = later.remove();
            delaySwitch.set(delays);
            if (delays.slowReads()) {
                measureOneByOne(delays, later);
            } else {
                measure(delays, plan.pointsWith(delays), later);
            }
        }
        for (RunningSystem running : systems) {
            write(line().put("system", running.system.label).put("residentKiB", running.residentKib()));
        }
        if (plan.suite() == Suite.PAYMENTS) {
            audit();
        }
    }

    /** Rehearsals begin only now, so their code is cold. Another point would evict what they have loaded ahead. */
    private void measureOneByOne(Delays delays, Deque<Delays> later) throws IOException, InterruptedException {
        List<Point> points = plan.pointsWith(delays);
        for (int done = 0; done < points.size(); done++) {
            List<Point> one = List.of(points.get(done));
            int measuredLater = plan.passes() * (points.size() - done);
            for (int pass = 1; pass <= plan.shortWarmUps() && fits(one, nanosFor(measuredLater)); pass++) {
                warmUp(plan.warmUps() + pass, one);
            }
            measure(delays, one, later);
        }
    }

    private void warmUp(int pass, List<Point> points) throws IOException, InterruptedException {
        pass("warm-up " + pass, points, true, (system, point) -> plan.warmsUp(system, point, pass));
    }

    private void audit() throws IOException, InterruptedException {
        for (RunningSystem running : systems) {
            try {
                write(line().put("system", running.system.label).put("audited", running.audit()));
            } catch (IOException e) {
                droppedOut(running.system, e);
            }
        }
    }

    /** Leaves the points of the {@code later} delays an equal share of the time. */
    private void measure(Delays delays, List<Point> points, Deque<Delays> later)
            throws IOException, InterruptedException {
        if (points.isEmpty()) {
            return;
        }
        long share = (nanosLeft() - pauseNanos(later)) / (points.size() + pointsOf(later));
        long reservedNanos = pauseNanos(later) + share * pointsOf(later);
        for (int pass = 1; pass <= plan.passes() && (pass == 1 || fits(points, reservedNanos)); pass++) {
            pass("pass " + pass + delays.suffix(), points, false, Contender::isMeasuredAt);
        }
    }

    private int pointsOf(Deque<Delays> later) {
        return later.stream().mapToInt(delays -> plan.pointsWith(delays).size()).sum();
    }

    private static long pauseNanos(Deque<Delays> later) {
        return later.stream().mapToLong(delays -> delays.adaptation().toNanos()).sum();
    }

    /** Whether another pass leaves the time that is reserved for later ones. */
    private boolean fits(List<Point> points, long reservedNanos) {
        return nanosFor(points.size()) + reservedNanos < nanosLeft();
    }

    /** An estimate from the last pass, with a margin. */
    private long nanosFor(int points) {
        return points * (nanosPerPoint + nanosPerPoint / 4);
    }

    private long nanosLeft() {
        return deadline - System.nanoTime();
    }

    private void start() throws IOException, InterruptedException {
        // A start also waits for an election, so there are more threads than cores.
        ExecutorService starting =
                Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors() + 1);
        Map<Contender, Future<RunningSystem>> launches = new LinkedHashMap<>();
        int port = Plan.number("base-port");
        for (Contender system : plan.systems()) {
            Path directory = Plan.path("data").resolve(system.option());
            launches.put(system, starting.submit(new Launch(system, port, plan, directory)::start));
            port += system.ports();
        }
        for (Map.Entry<Contender, Future<RunningSystem>> launch : launches.entrySet()) {
            try {
                systems.add(launch.getValue().get());
                System.err.println("benchmark: " + launch.getKey().label + " is running");
            } catch (ExecutionException e) {
                droppedOut(launch.getKey(), Objects.requireNonNullElse(e.getCause(), e));
            }
        }
    }

    private void pass(String title, List<Point> points, boolean warmUp, BiPredicate<Contender, Point> takesPart)
            throws IOException, InterruptedException {
        System.err.println("benchmark: " + title);
        long began = System.nanoTime();
        for (Point point : points) {
            List<RunningSystem> shuffled = new ArrayList<>(systems);
            shuffled.removeIf(running -> !takesPart.test(running.system, point));
            Collections.shuffle(shuffled, order);
            for (RunningSystem running : shuffled) {
                turn(running, point, warmUp);
            }
            if (point.operation().arrives() && plan.suite() != Suite.LARGE) {
                Duration time = Collections.min(List.of(plan.measuredAt(point), plan.measured()));
                Histogram micros = LatencyLimit.measure(point, time);
                write(Turn.line(LatencyLimit.LABEL, point, micros, time.toMillis() / 1e3)
                        .put("warmUp", warmUp));
            }
        }
        nanosPerPoint = (System.nanoTime() - began) / points.size();
    }

    private void turn(RunningSystem running, Point point, boolean warmUp) throws IOException, InterruptedException {
        ObjectNode result;
        try {
            result = running.turn(point, plan, () -> cpuOfAllBut(running));
        } catch (IOException e) {
            systems.remove(running);
            running.kill();
            droppedOut(running.system, e);
            return;
        }
        System.err.println("  " + Turn.of(result).summary());
        flawed |= !warmUp && Turn.of(result).failed() > 0;
        write(result.put("warmUp", warmUp));
    }

    private void droppedOut(Contender system, Throwable cause) throws IOException {
        if (Children.runIsEnding()) {
            return;
        }
        String reason = cause instanceof IOException ? cause.getMessage() : cause.toString();
        System.err.println("benchmark: " + system.label + " has dropped out: " + reason);
        write(line().put("system", system.label).put("droppedOut", reason));
        flawed = true;
    }

    private long cpuOfAllBut(RunningSystem loaded) {
        return systems.stream()
                .filter(other -> !other.equals(loaded))
                .mapToLong(RunningSystem::cpuNanos)
                .sum();
    }

    private static ObjectNode line() {
        return JsonNodeFactory.instance.objectNode();
    }

    private void write(ObjectNode line) throws IOException {
        results.write(line + "\n");
        results.flush();
    }
}
