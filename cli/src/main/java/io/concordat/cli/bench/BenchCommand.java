package io.concordat.cli.bench;

import io.concordat.cli.bench.Bench.BenchPlan;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.ResultCommand.ClientCommand;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.config.Settings.Units;
import io.concordat.error.ErrorCode;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Measures speed, and checks that nothing is lost. */
@Command(
        name = "bench",
        description = "Put the cluster under load from this process, print throughput and latency, and check"
                + " that no write was lost.",
        footer = {
            "",
            "Examples:",
            "  concordat bench --service counter --outstanding 256 --sessions 16",
            "  concordat bench --outstanding 1,64,256,1024 -o json   four points, one line each",
            "  concordat bench --service read --warmup 2s --duration 5s -o json",
            "  concordat bench --service lock --outstanding 64   pairs of acquire and release",
            "  concordat bench --service limiter --keys 1   decisions of a local rate limiter",
            "  concordat bench --rate 1000   open loop: latency counts from when each operation was due"
        })
public final class BenchCommand extends ClientCommand {
    private static final List<String> SERVICES = List.of("counter", "read", "lock", "limiter");
    /** Between two points, so that the queues are empty again. */
    private static final Duration SETTLING = Duration.ofSeconds(1);

    @Option(names = "--service", paramLabel = "NAME", description = "What to measure: counter, read, lock or limiter.")
    private String service = "counter";

    @Option(
            names = "--outstanding",
            defaultValue = "64",
            split = ",",
            paramLabel = "N[,N...]",
            description = "The number of operations in flight, over all sessions. Several numbers are measured"
                    + " one after another, after a single warm-up, and each prints its own result.")
    private List<Integer> outstanding = List.of(64);

    @Option(names = "--sessions", paramLabel = "N", description = "The number of sessions (default 1).")
    private int sessions = 1;

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            converter = Size.class,
            description = "The bytes that each command carries (default 16).")
    private int payload = 16;

    @Option(
            names = "--keys",
            paramLabel = "K",
            description = "The number of counters or locks to use (default 64 counters, or one lock per"
                    + " operation in flight).")
    private @Nullable Integer keys;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "The number of clients that share the sessions. Each has its own connections (default 1).")
    private int clients = 1;

    @Option(names = "--warmup", paramLabel = "TIME", description = "How long to run before measuring (default 15s).")
    private Duration warmup = Duration.ofSeconds(15);

    @Option(names = "--duration", paramLabel = "TIME", description = "How long to measure (default 15s).")
    private Duration duration = Duration.ofSeconds(15);

    @Option(
            names = "--until",
            paramLabel = "FILE",
            description = "Stop measuring early, as soon as this file exists. Not supported for the limiter.")
    private @Nullable Path until;

    @Option(
            names = "--rate",
            paramLabel = "R",
            description = "Open loop: operations per second, whether or not the cluster keeps up.")
    private double rate = 0;

    @Option(
            names = "--held",
            paramLabel = "N",
            description = "The number of locks that another session holds during the run.")
    private int held = 0;

    @Option(
            names = "--waiters",
            paramLabel = "N",
            description = "The number of owners that wait for some of the locks of --held.")
    private int waiters = 0;

    @Option(
            names = "--wait-for-room",
            paramLabel = "TIME",
            description = "Open loop: how long an operation may wait for room within --outstanding before it"
                    + " counts as busy (default 1s).")
    private Duration waitForRoom = Duration.ofSeconds(1);

    @Mixin
    private UnusedOptions unused = new UnusedOptions();

    @Override
    public Integer call() throws InterruptedException {
        boolean local = service.equals("limiter");
        unused.noteIf(local, "with --service limiter", "--payload", "--rate", "--held", "--waiters", "--wait-for-room");
        unused.noteIf(!local && rate == 0, "without --rate", "--wait-for-room");
        if (!SERVICES.contains(service)) {
            throw CommandFailed.usage("there is no service '" + service + "' to bench", "one of " + SERVICES);
        }
        int fewest = Collections.min(outstanding);
        if (fewest < 1
                || sessions < 1
                || sessions > fewest
                || clients < 1
                || clients > sessions
                || (keys != null && keys < 1)
                || payload < 0
                || rate < 0
                || held < 0
                || waiters < 0
                || waiters > held) {
            throw CommandFailed.usage(
                    "the benchmark cannot run with these numbers",
                    "1 or more of each, no more sessions than outstanding, no more clients than sessions");
        }
        if (duration.isZero()) {
            throw CommandFailed.usage("the duration must be positive", "--duration 1s or more");
        }
        if (until != null && service.equals("limiter")) {
            throw CommandFailed.usage("the limiter is measured for a fixed time", "--duration without --until");
        }
        List<ClusterConnection> connections = new ArrayList<>();
        try {
            connect(connections);
            if (connections.get(0).present().group(target.group()).services().isEmpty()) {
                Output.say("warning: the group " + target.group() + " runs a program's own state machine."
                        + " It gets requests for the built-in services, which fail unless it mounts them.");
            }
            if (outstanding.size() == 1) {
                print(measure(connections, plan(fewest, warmup, duration)));
                return 0;
            }
            // The point with most operations warms the compilers up best.
            requireReadBack(measure(connections, plan(Collections.max(outstanding), warmup, SETTLING)));
            for (int point : outstanding) {
                print(measure(connections, plan(point, SETTLING, duration)));
            }
            return 0;
        } finally {
            connections.forEach(ClusterConnection::close);
        }
    }

    /** With network threads for each of hundreds of clients, this process would take the CPU from the nodes. */
    private void connect(List<ClusterConnection> connections) {
        connections.add(target.connect());
        if (clients > 1) {
            try (var pool = target.poolLike(connections.get(0))) {
                while (connections.size() < clients) {
                    connections.add(pool.connect(target.group()));
                }
            }
        }
    }

    private BenchPlan plan(int point, Duration before, Duration measured) {
        int used = keys != null ? keys : service.equals("lock") ? point : 64;
        return new BenchPlan(service, point, sessions, payload, used, before, measured, rate, waitForRoom);
    }

    private Map<String, Object> measure(List<ClusterConnection> connections, BenchPlan plan)
            throws InterruptedException {
        return service.equals("limiter")
                ? new LimiterBench(plan, connections).run(target.timeout())
                : new Bench(plan, connections, held, waiters)
                        .run(target.timeout(), () -> until != null && Files.exists(until));
    }

    private void print(Map<String, Object> statistics) {
        output.result(statistics, text(statistics));
        requireReadBack(statistics);
    }

    static void requireReadBack(Map<String, Object> statistics) {
        // One key may have lost what another one has gained, so the sums alone prove nothing.
        boolean equal = Objects.equals(statistics.get("acknowledged"), statistics.get("readBack"));
        if (statistics.get("readBack") != null && (!equal || statistics.containsKey("wrongKeys"))) {
            throw new CommandFailed(
                    ErrorCode.VERIFICATION_FAILED,
                    "acknowledged " + statistics.get("acknowledged") + ", read back " + statistics.get("readBack")
                            + (equal ? "; " + statistics.get("wrongKeys") + " keys have another value" : ""),
                    "equal numbers");
        }
    }

    private static String text(Map<String, Object> statistics) {
        StringBuilder out = new StringBuilder();
        statistics.forEach((key, value) -> out.append(String.format("%-22s %s%n", key, value)));
        return out + Json.of(statistics);
    }

    /** A size as configuration files have it, such as {@code 64KiB}; a bare number is bytes. */
    static final class Size implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String value) {
            try {
                return Math.toIntExact(Units.bytes(value));
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
