package io.concordat.cli.check;

import io.concordat.cli.internal.ClientOptions;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.GroupSize;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.ProtocolName;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.config.Settings.Units;
import io.concordat.error.ErrorCode;
import io.concordat.files.OutputDirectory;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.nemesis.HostCapabilities;
import io.concordat.jepsen.nemesis.Nemeses;
import io.concordat.jepsen.nemesis.Nemeses.Selection;
import io.concordat.jepsen.nemesis.Nemesis;
import io.concordat.jepsen.run.RunDirectory;
import io.concordat.jepsen.run.RunPlan;
import io.concordat.jepsen.run.RunResult;
import io.concordat.jepsen.run.TestRun;
import io.concordat.jepsen.workload.ClusterWorkload;
import io.concordat.jepsen.workload.ClusterWorkloads;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.json.Json;
import io.concordat.node.internal.process.PortAllocator;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Histories of real clusters. */
@Command(
        name = "jepsen",
        description = "Run clusters under faults, and check histories of concurrent operations.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {JepsenCommand.RunCommand.class, JepsenCommand.NemesesCommand.class, JepsenCheckCommand.class},
        footer = {
            "",
            "Examples:",
            "  concordat jepsen run --protocol raft --workload counter --nemesis kill,pause",
            "  concordat jepsen check history.edn --model cas-register"
        })
public final class JepsenCommand {

    /** Real processes, real faults, and a verdict. */
    @Command(
            name = "run",
            description = "Run a cluster of processes under faults and decide whether it was linearizable.",
            footer = {
                "",
                "Examples:",
                "  concordat jepsen run --protocol raft --workload counter --nemesis kill,pause --time 60s",
                "  concordat jepsen run --protocol raft --workload lock --nemesis partition:leader,client-pause",
                "  concordat jepsen run --protocol raft --workload lock --nemesis members,settings,protocol,kill",
                "  concordat jepsen run --protocol pbft --workload counter --nemesis byzantine:double-vote",
                "  concordat jepsen run --protocol raft --workload counter --nemesis none --latency 150ms --bandwidth"
                        + " 2MiB",
                "",
                "The directory gets history.edn, results.edn, results.json, report.html and the nodes' logs. Ctrl-C"
                        + " heals",
                "the cluster and checks what there is. Exit status: 0 valid, 7 a violation was found, 9 undecided."
            })
    public static final class RunCommand extends ResultCommand {
        @Option(
                names = "--protocol",
                converter = ProtocolName.class,
                required = true,
                paramLabel = "NAME",
                description = "The protocol: raft or pbft.")
        private String protocol = "";

        @Option(
                names = "--workload",
                required = true,
                paramLabel = "NAME",
                description = "One of: counter, lock, shared-lock, permits, register.")
        private String workload = "";

        @Option(
                names = "--nemesis",
                paramLabel = "LIST",
                description = "The faults, as `concordat jepsen nemeses` names them, each with an optional"
                        + " :TARGET; or all, or none (default kill,pause,partition).")
        private String nemeses = "kill,pause,partition";

        @Option(
                names = "--time",
                paramLabel = "TIME",
                description = "How long to run under faults (default 60s). Starting, healing and checking take"
                        + " additional time.")
        private Duration time = Duration.ofSeconds(60);

        @Option(
                names = "--nodes",
                paramLabel = "N",
                description = "The number of nodes (default 3 for raft, 4 for pbft and with the nemesis protocol).")
        private @Nullable Integer nodes;

        @Option(
                names = "--clients",
                paramLabel = "N",
                description = "The number of clients, from 1 to 32 (default 16).")
        private int clients = 16;

        @Option(
                names = "--rate",
                paramLabel = "R",
                description = "Operations per second that all clients together try (default 200).")
        private double rate = 200;

        @Option(
                names = "--latency",
                paramLabel = "TIME",
                description = "The one-way delay between two sites, for the whole run. Each node is a site"
                        + " (default 0ms).")
        private Duration latency = Duration.ZERO;

        @Option(
                names = "--bandwidth",
                paramLabel = "BYTES",
                description = "The bytes per second in each direction between two sites, such as 2MiB (default:"
                        + " no limit).")
        private @Nullable String bandwidth;

        @Option(
                names = "--seed",
                paramLabel = "S",
                description = "Decides which node gets which fault and when; printed if not given.")
        private @Nullable Long seed;

        @Option(
                names = "--time-limit",
                paramLabel = "TIME",
                description = "The time limit for the checker (default 120s).")
        private Duration limit = Duration.ofSeconds(120);

        @Option(
                names = "--base-port",
                paramLabel = "P",
                description = "The first port of the nodes (default: any free ports).")
        private @Nullable Integer port;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "A setting, as `concordat config docs` lists them; repeatable.")
        private Map<String, String> settings = new TreeMap<>();

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description = "A new or empty directory for the results (default jepsen/PROTOCOL-WORKLOAD-TIME here).")
        private @Nullable Path out;

        /** The exit status, once it is known; for the hook that ends a process on a signal. */
        private volatile int status = ErrorCode.INTERNAL.exit();

        private final CountDownLatch finished = new CountDownLatch(1);

        @Mixin
        private UnusedOptions unused = new UnusedOptions();

        @Override
        public Integer call() throws IOException, InterruptedException {
            protocol = unused.protocol(protocol, settings.remove("protocol"));
            RunPlan plan = plan();
            ClusterWorkload chosen = ClusterWorkloads.named(workload);
            TestRun run = new TestRun(plan, chosen, new Progress(plan.time()));
            Thread hook = new Thread(() -> finishEarly(run), "finish-early");
            Runtime.getRuntime().addShutdownHook(hook);
            try {
                RunResult result = run.run();
                RunDirectory.write(result, chosen.model());
                output.result(result.summary(), text(result));
                status = switch (result.validity()) {
                    case VALID -> 0;
                    case INVALID -> ErrorCode.VERIFICATION_FAILED.exit();
                    case UNKNOWN -> JepsenCheckCommand.UNDECIDED;
                };
            } finally {
                finished.countDown();
            }
            ClientOptions.removeHook(hook);
            return status;
        }

        /** Ctrl-C or SIGTERM: what was recorded so far is checked before the process ends. */
        private void finishEarly(TestRun run) {
            run.stop();
            try {
                // Not for the thread itself: it waits in System.exit for this hook.
                finished.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Runtime.getRuntime().halt(status);
        }

        private RunPlan plan() throws IOException {
            try {
                ClusterWorkloads.named(workload);
                List<Selection> chosen = Nemeses.select(nemeses, protocol);
                int count = nodes != null
                        ? nodes
                        : GroupSize.smallest(Nemeses.switchesProtocols(chosen) ? "pbft" : protocol);
                long chosenSeed =
                        seed != null ? seed : ThreadLocalRandom.current().nextLong(1, 1_000_000_000);
                return new RunPlan(
                                protocol,
                                count,
                                port != null ? port : PortAllocator.freeRun(10 * (count + 1)),
                                clients,
                                rate,
                                time,
                                limit,
                                chosenSeed,
                                chosen,
                                LinkConditions.slow(latency, bandwidth != null ? Units.bytes(bandwidth) : 0),
                                settings,
                                System.getProperty("java.class.path"),
                                directory())
                        .checked();
            } catch (IllegalArgumentException e) {
                throw CommandFailed.usage(String.valueOf(e.getMessage()), "see `concordat jepsen run --help`");
            }
        }

        private Path directory() throws IOException {
            String now = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                    .format(LocalDateTime.now(ZoneId.systemDefault()));
            Path chosen = out != null ? out : Path.of("jepsen", protocol + "-" + workload + "-" + now);
            ClusterInit.requireNew(chosen);
            // Shows that it can be written. A run keeps what it has recorded, even after a signal.
            OutputDirectory.create(chosen).close();
            return chosen;
        }

        private static String text(RunResult result) {
            StringBuilder out = new StringBuilder();
            result.reasons().forEach(reason -> out.append(reason).append('\n'));
            result.counts()
                    .forEach((word, count) -> out.append(String.format(
                            Locale.ROOT,
                            "%-16s fired %3d times, %5d operations failed or got no answer, %5d were slow,"
                                    + " %5d other signs, %5d answered meanwhile%n",
                            word,
                            count.fired(),
                            count.failed(),
                            count.slow(),
                            count.signs(),
                            count.answered())));
            return out.append(Json.of(result.summary())).toString();
        }
    }

    /** Which faults this machine can make. */
    @Command(
            name = "nemeses",
            description = "List the faults that a run can inject. Shows which of them work on this machine, and"
                    + " why the others do not.",
            footer = {"", "Example:", "  concordat jepsen nemeses -o json"})
    public static final class NemesesCommand extends ResultCommand {
        @Override
        public Integer call() {
            HostCapabilities machine = new HostCapabilities();
            List<Map<String, Object>> rows = new ArrayList<>();
            for (Nemesis nemesis : Nemeses.all()) {
                Optional<String> missing = nemesis.missing(machine);
                Map<String, Object> row = Json.object("nemesis", nemesis.name(), "works", missing.isEmpty());
                row.put("protocols", String.join(",", nemesis.protocols()));
                row.put("targets", String.join(",", nemesis.targets()));
                row.put("what", nemesis.description());
                missing.ifPresent(why -> row.put("why", why));
                rows.add(row);
            }
            output.list(rows);
            return 0;
        }
    }

    /** Shows phases and faults of a run as lines, and on a terminal a bar below them. Thread-safe. */
    static final class Progress implements TestRun.Listener {
        private static final int WIDTH = 30;
        private static final String CLEAR = "\r\u001b[K";

        private final Duration time;
        private final boolean terminal = Output.terminal();

        Progress(Duration time) {
            this.time = time;
        }

        @Override
        public synchronized void phase(String text) {
            Output.say((terminal ? CLEAR : "") + text);
        }

        @Override
        public synchronized void fault(String text) {
            phase("  " + text);
        }

        @Override
        public synchronized void progress(long millis, int operations) {
            if (!terminal) {
                return;
            }
            int done = (int) Math.min(WIDTH, millis * WIDTH / Math.max(1, time.toMillis()));
            System.err.print(CLEAR + "[" + "#".repeat(done) + " ".repeat(WIDTH - done) + "] " + millis / 1_000 + " s, "
                    + operations + " operations");
        }

        @Override
        public synchronized void checking(long millis) {
            if (terminal) {
                System.err.print(CLEAR + "checking for " + millis / 1_000 + " s");
            }
        }
    }
}
