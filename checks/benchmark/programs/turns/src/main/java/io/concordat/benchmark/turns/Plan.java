package io.concordat.benchmark.turns;

import io.concordat.benchmark.load.Bank;
import io.concordat.benchmark.load.Operation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a run measures. {@code checks/benchmark/run} checks its options, and passes them as system properties.
 *
 * @param delays with each of them in turn, the points are measured again
 * @param measured the time of one turn that counts
 * @param limit the time that is left for the whole run
 */
record Plan(
        Suite suite,
        List<Contender> systems,
        List<Point> points,
        int warmUps,
        int passes,
        List<Delays> delays,
        Duration measured,
        Duration limit) {
    private static final Duration UNLIMITED = Duration.ofDays(365);
    private static final int CLIENTS = 64;

    /** More than a member can remove while its reads are delayed. */
    private static final int OLD_IDS_PER_SECOND = 50_000;

    static Plan ofProperties() {
        Suite suite = Suite.ofOption(text("suite"));
        return new Plan(
                suite,
                list("systems").stream().map(Contender::ofOption).toList(),
                pointsOf(suite),
                number("warm-ups"),
                number("passes"),
                suite == Suite.LARGE ? List.of(Delays.SLOW_READS) : pathDelays(),
                Duration.ofMillis(Math.round(1_000 * Double.parseDouble(text("seconds")))),
                text("limit").isEmpty() ? UNLIMITED : Duration.ofSeconds(number("limit")));
    }

    private static List<Delays> pathDelays() {
        return list("round-trip").stream()
                .map(Integer::parseInt)
                .sorted()
                .map(roundTrip -> new Delays(number("sync-delay"), roundTrip, false))
                .filter(delays -> !delays.equals(Delays.NONE))
                .toList();
    }

    private static List<Point> pointsOf(Suite suite) {
        return switch (suite) {
            case REMOTE -> remotePoints();
            case EMBEDDED ->
                list("points").stream().flatMap(Plan::embeddedPoints).toList();
            case QUEUE, FAILOVER, SNAPSHOT -> List.of(new Point(Operation.WRITE, Point.THE_LEADER, 1_024));
            case ORDERS ->
                List.of(
                        new Point(Operation.WRITE, Point.THE_LEADER, 1_024),
                        new Point(Operation.ARRIVING_WRITE, Point.THE_LEADER, 2_000));
            case DOCUMENTS -> List.of(new Point(Operation.WRITE, Point.THE_LEADER, 64));
            case PAYMENTS ->
                List.of(
                        new Point(Operation.TRANSFER, Point.ALL_MEMBERS, Bank.CALLERS),
                        new Point(Operation.TRANSFER, Point.THE_LEADER, 1_024));
            case LARGE -> list("points").stream().map(Plan::largePoint).toList();
            case LOCKS ->
                List.of(
                        new Point(Operation.LOCK, 1, 1),
                        new Point(Operation.LOCK, 1, 64),
                        new Point(Operation.LOCK, 64, 64),
                        new Point(Operation.CONTENDED_LOCK, 8, 8));
        };
    }

    private static Stream<Point> embeddedPoints(String name) {
        return switch (name) {
            case "writes" ->
                Stream.of(
                        new Point(Operation.WRITE, Point.THE_LEADER, 1),
                        new Point(Operation.WRITE, Point.ALL_MEMBERS, 48),
                        new Point(Operation.WRITE, Point.THE_LEADER, 1_024));
            case "reads" ->
                Stream.of(
                        new Point(Operation.READ, Point.THE_LEADER, 1),
                        new Point(Operation.READ, Point.ALL_MEMBERS, 48));
            case "local-reads" ->
                Stream.of(
                        new Point(Operation.LOCAL_READ, Point.THE_LEADER, 1),
                        new Point(Operation.LOCAL_READ, Point.ALL_MEMBERS, 48));
            case "arriving-writes" ->
                Stream.of(
                        new Point(Operation.ARRIVING_WRITE, Point.THE_LEADER, 60),
                        new Point(Operation.ARRIVING_WRITE, Point.THE_LEADER, 300));
            case "arriving-reads" -> Stream.of(new Point(Operation.ARRIVING_READ, Point.THE_LEADER, 300));
            default -> throw new IllegalArgumentException("unknown point " + name);
        };
    }

    private static List<Point> remotePoints() {
        List<Point> points = new ArrayList<>();
        for (String outstanding : list("points")) {
            points.add(new Point(Operation.COMMAND, 1, Integer.parseInt(outstanding)));
        }
        points.add(new Point(Operation.COMMAND, CLIENTS, CLIENTS));
        return points;
    }

    private static Point largePoint(String name) {
        return switch (name) {
            case "transfers" -> new Point(Operation.TRANSFER, Point.ALL_MEMBERS, Bank.CALLERS);
            case "expiry" -> new Point(Operation.EXPIRING_TRANSFER, Point.ALL_MEMBERS, Bank.CALLERS);
            case "reads" -> new Point(Operation.READ, Point.ALL_MEMBERS, Bank.CALLERS);
            case "query" -> new Point(Operation.TRANSFER_BESIDE_QUERY, Point.THE_LEADER, 500);
            default -> throw new IllegalArgumentException("unknown point " + name);
        };
    }

    /** The backlog of request ids that lasts for all turns in which ids expire. */
    long oldIds() {
        return points.stream()
                .filter(point -> point.operation() == Operation.EXPIRING_TRANSFER)
                .mapToLong(point -> (shortWarmUps() + passes)
                        * measured.plus(settling(point)).toMillis()
                        * OLD_IDS_PER_SECOND
                        / 1_000)
                .sum();
    }

    /** Without a delay, a fast machine would soon use up the {@link #oldIds}. */
    List<Point> undelayedPoints() {
        return points.stream()
                .filter(point -> point.operation() != Operation.EXPIRING_TRANSFER)
                .toList();
    }

    int shortWarmUps() {
        return warmUps / 4;
    }

    /** A long warm-up would fill the state of the system in the heap. */
    boolean warmsUp(Contender system, Point point, int pass) {
        return system == Contender.HEAP ? pass <= shortWarmUps() : system.isMeasuredAt(point);
    }

    /** A few hundred calls a second warm nothing up. */
    List<Point> warmingPoints() {
        return undelayedPoints().stream()
                .filter(point -> !point.operation().arrives())
                .toList();
    }

    /** The points that are measured again with a slower disk or network. */
    List<Point> pointsWith(Delays added) {
        return points.stream()
                .filter(point -> added.affect(point.operation()))
                .map(point -> point.with(added))
                .toList();
    }

    /** Before the measured time of a turn, so that queues are full and sleeping groups are awake. */
    Duration settling(Point point) {
        int millis =
                switch (suite) {
                    case REMOTE, EMBEDDED, LOCKS, FAILOVER -> 200;
                    // The system of the previous turn may still be writing a snapshot.
                    case QUEUE, ORDERS, DOCUMENTS, LARGE, SNAPSHOT -> 1_000;
                    // The relay must be at work, and its first message waits for about a second.
                    case PAYMENTS -> 2_000;
                };
        return Duration.ofMillis(millis + 4L * point.delays().roundTripMillis());
    }

    /** The orders' turns are long enough for a snapshot under full load. Their latency needs less time. */
    Duration measuredAt(Point point) {
        if (suite == Suite.EMBEDDED
                && point.operation() == Operation.ARRIVING_WRITE
                && systems.stream().anyMatch(Contender::isPbft)) {
            return measured.multipliedBy(10); // the p99 must include changes of the primary, which are 5 s apart
        }
        return suite == Suite.ORDERS && point.operation().arrives() ? measured.dividedBy(4) : measured;
    }

    /** The audit of the payments reads all that the passes have written, so it gets a share of the limit. */
    Duration limitOfPasses() {
        return suite == Suite.PAYMENTS ? limit.minus(limit.dividedBy(25)) : limit;
    }

    int connections() {
        return points.stream().mapToInt(Point::connections).max().orElse(1);
    }

    static String text(String name) {
        return Objects.requireNonNull(System.getProperty("benchmark." + name), name);
    }

    static int number(String name) {
        return Integer.parseInt(text(name));
    }

    static Path path(String name) {
        return Path.of(text(name));
    }

    static List<String> words(String name) {
        return List.of(text(name).split(" ", -1));
    }

    static List<String> list(String name) {
        return Arrays.stream(text(name).split(",", -1)).distinct().toList();
    }
}
