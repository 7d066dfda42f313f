package io.concordat.cli.simulate;

import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.GroupSize;
import io.concordat.cli.internal.Output;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.HostSettings;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.error.ErrorCode;
import io.concordat.files.ConfigKeys;
import io.concordat.node.internal.json.Json;
import io.concordat.remote.internal.Protocols;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Simulation.Shrunk;
import io.concordat.simulation.SimulationReport;
import io.concordat.simulation.SimulationResult;
import io.concordat.simulation.Trace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Seeds through the simulator. */
@Command(
        name = "sim",
        description = "Simulate a cluster under seeded faults, checking every invariant at every event.",
        footer = {
            "",
            "Examples:",
            "  concordat sim --seeds 1..200 --faults all",
            "  concordat sim --seeds 1..50 --faults powercut,powercut-all --set log.sync=false   must find something",
            "  concordat sim --seeds 1..50 --faults changes,powercut",
            "  concordat sim --protocol pbft --seeds 1..50 --faults all,cpu",
            "  concordat sim --protocol pbft --nodes 7 --seeds 1..50",
            "  concordat sim --protocol pbft --byzantine all --seeds 1..200",
            "  concordat sim --protocol pbft --byzantine any-field --hostile-client --seeds 1..20 --fields",
            "  concordat sim --seed 17 --trace"
        })
public final class SimCommand extends ResultCommand {
    private static final int SEEDS_THAT_MUST_FIRE_ALL = 200;
    /** If chance alone should have made a fault hit a role this often, and it never did, the simulator is wrong. */
    private static final double MEETINGS_THAT_MUST_SHOW = 12;

    private static final int MAX_NAMED = 20;
    private static final String SYNC = "log.sync";

    /** What {@link #replay} leaves out or has itself. */
    private static final Set<String> OF_ONE_CALL = Set.of(
            "--protocol",
            "--seed",
            "--seeds",
            "--sim-time",
            "--only-faults",
            "--only-messages",
            "--fields",
            "--shrink",
            "--stop-at-first",
            "--output",
            "--trace");

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private GroupSize group = new GroupSize();

    @Option(names = "--seeds", paramLabel = "A..B", description = "The range of seeds to run, including both ends.")
    private @Nullable String seeds;

    @Option(names = "--seed", paramLabel = "S", description = "Run only this seed.")
    private @Nullable Long seed;

    @Option(names = "--hostile-client", description = "Add an enrolled client that changes any field of its requests.")
    private boolean hostileClient;

    @Option(names = "--trace", description = "Print one line for each event of the seed, with a legend.")
    private boolean trace;

    @Option(
            names = "--only-faults",
            paramLabel = "N,…",
            description = "Inject only the faults with these numbers. A failed seed prints the faults that it needs.")
    private @Nullable String onlyFaults;

    @Option(
            names = "--only-messages",
            paramLabel = "NAME,…",
            description = "Let the general adversary attack only these messages, or none. --fields prints their names.")
    private @Nullable String onlyMessages;

    @Option(names = "--fields", description = "Print how often the general adversary changed each field, by role.")
    private boolean fields;

    @Option(
            names = "--shrink",
            paramLabel = "TIME",
            description = "How long to look for a smaller run of the first failed seed (default 20s; 0s: not at all).")
    private Duration shrink = Duration.ofSeconds(20);

    @Option(names = "--stop-at-first", description = "Start no further seed once one has failed.")
    private boolean stopAtFirst;

    @Option(
            names = "--faults",
            paramLabel = "all|LIST",
            description = {
                "The faults to inject (default all). With changes, an administrator changes the cluster in"
                        + " every seed.",
                "With cpu, every seed runs under load, with slow-cpu, shared-cpu and cold-start.",
                "With grey, every seed has half-broken hosts: wrong-mtu, worn-disk, silent-host and thin-uplink."
            })
    private String faults = "all";

    @Option(
            names = "--sim-time",
            paramLabel = "TIME",
            description = "The virtual time during which faults happen (default 60s).")
    private Duration simTime = Duration.ofSeconds(60);

    @Option(
            names = "--latency",
            paramLabel = "TIME",
            description = "The one-way delay between any two machines, for the whole run (default 0ms).")
    private Duration latency = Duration.ZERO;

    @Option(
            names = "--timer-delay",
            paramLabel = "TIME",
            description = "Delay all timers of all nodes by this time, for the whole run (default 0ms).")
    private Duration timerDelay = Duration.ZERO;

    @Option(
            names = "--bandwidth",
            paramLabel = "BYTES",
            description = "The bytes per second in each direction between two machines, such as 2MiB (default:"
                    + " no limit).")
    private @Nullable String bandwidth;

    @Option(
            names = "--cores",
            paramLabel = "N",
            description = "The number of cores of each node. Work then takes time in every seed (default: the"
                    + " seed chooses).")
    private @Nullable Integer cores;

    @Option(
            names = "--command-cost",
            paramLabel = "TIME",
            description = "The CPU time that the state machine needs for each command (default 0ms).")
    private Duration commandCost = Duration.ZERO;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting, as `concordat config docs` lists them; repeatable. With log.sync=false,"
                    + " some seeds should fail.")
    private Map<String, String> settings = new TreeMap<>();

    @Option(
            names = "--byzantine",
            paramLabel = "all|LIST",
            description = {
                "The behaviours of Byzantine replicas (pbft only), by name or as B1..B47. Each replica gets one;",
                "A+B gives one replica both behaviours.",
                "See docs/understand/simulator.md."
            })
    private @Nullable String byzantine;

    @Option(
            names = "--byzantine-nodes",
            paramLabel = "N",
            description = "The number of Byzantine replicas (default f, the most that PBFT tolerates; with f+1,"
                    + " some seeds should fail).")
    private @Nullable Integer byzantineNodes;

    @Option(
            names = "--real-signatures",
            description = "Sign with Ed25519, instead of the cheap keyed hashes that the simulator normally uses.")
    private boolean realSignatures;

    @Mixin
    private UnusedOptions unused = new UnusedOptions();

    @Override
    public Integer call() {
        group.protocol = unused.protocol(group.protocol, settings.remove("protocol"));
        unused.noteIf(byzantine == null, "without --byzantine", "--byzantine-nodes");
        unused.noteIf(!shrink.isZero() && (trace || onlyFaults != null), "with --trace or --only-faults", "--shrink");
        settings.forEach((key, value) -> ConfigKeys.named(key).check(value));
        settings.keySet().stream()
                .filter(key -> !key.equals(SYNC))
                .filter(key -> HostSettings.includes(key) || ConfigKeys.OUTSIDE_SETTINGS.contains(key))
                .forEach(key -> UnusedOptions.note("--set " + key, "in the simulator"));
        Seeds range = Seeds.of(seed, seeds);
        if (trace && range.count() != 1) {
            throw CommandFailed.usage("--trace follows one seed", "--seed S --trace");
        }
        Simulation simulation = simulation();
        long began = System.nanoTime();
        SimulationReport report = new SimulationReport();
        if (trace) {
            Trace objects = (nanos, process, what, detail) -> Output.out()
                    .println(Json.of(Json.object("nanos", nanos, "who", process, "what", what, "detail", detail)));
            Trace lines = output.json() ? objects : Trace.to(Output.out());
            report.add(simulation.trace(lines).run(range.first()));
        } else {
            run(simulation, range, report);
        }
        double wall = (System.nanoTime() - began) / 1e9;
        boolean held = judge(simulation, range, report);
        if (!trace
                && onlyFaults == null
                && !shrink.isZero()
                && !report.failures().isEmpty()) {
            explain(simulation, report.failures().get(0));
        }
        if (fields) {
            printFields(simulation, report);
        }
        Map<String, Object> result = statistics(simulation, report, wall);
        output.result(
                result,
                report.seeds() + " seeds, " + report.failures().size() + " failures, " + report.events() + " events, "
                        + report.invariantChecks() + " invariant checks, "
                        + Math.round(report.simulatedSeconds()) + " s simulated in " + Math.round(wall) + " s"
                        + "\n" + Json.of(result));
        return held ? 0 : ErrorCode.VERIFICATION_FAILED.exit();
    }

    /** Prints the smallest run that fails in the same way: its faults, its last messages, and how to replay it. */
    private void explain(Simulation simulation, SimulationResult failed) {
        Output.say("looking for a smaller run of seed " + failed.seed() + " …");
        Shrunk smallest = simulation.shrink(failed, shrink);
        Output.say(smallest.story());
        String neededFaults = smallest.faults().isEmpty()
                ? "0"
                : smallest.faults().stream().map(String::valueOf).collect(Collectors.joining(","));
        String neededMessages = smallest.messages().isEmpty() ? "none" : String.join(",", smallest.messages());
        Output.say("replay: "
                + replay(
                        failed.seed(),
                        smallest.time(),
                        neededFaults,
                        simulation.fields().isEmpty() ? null : neededMessages));
    }

    /** One row for each field and one column for each role of the sender. */
    private void printFields(Simulation simulation, SimulationReport report) {
        SortedMap<String, TreeMap<String, Long>> changed = report.byzantine().changedFields();
        SortedSet<String> roles = new TreeSet<>();
        changed.values().forEach(counts -> roles.addAll(counts.keySet()));
        List<Map<String, Object>> rows = new ArrayList<>();
        for (String field : simulation.fields()) {
            Map<String, Object> row = Json.object("field", field);
            roles.forEach(role ->
                    row.put(role, changed.getOrDefault(field, new TreeMap<>()).getOrDefault(role, 0L)));
            rows.add(row);
        }
        output.named(rows);
    }

    private static Set<Integer> numbers(String list) {
        return Arrays.stream(list.split(","))
                .map(n -> Integer.valueOf(n.strip()))
                .collect(Collectors.toSet());
    }

    private void run(Simulation simulation, Seeds range, SimulationReport report) {
        AtomicLong done = new AtomicLong();
        range.forEach(number -> {
            SimulationResult result = simulation.run(number);
            report.add(result);
            if (Output.terminal()) {
                System.err.print("\r" + done.incrementAndGet() + "/" + range.count());
            }
            return result.passed() || !stopAtFirst;
        });
        if (Output.terminal()) {
            System.err.println();
        }
    }

    private Map<String, Object> statistics(Simulation simulation, SimulationReport report, double wall) {
        Map<String, Object> result = Json.object("protocol", group.protocol, "seeds", report.seeds());
        result.put("failures", report.failures().size());
        result.put("simulatedSeconds", report.simulatedSeconds());
        result.put("wallSeconds", wall);
        result.put("events", report.events());
        result.put("invariantChecks", report.invariantChecks());
        result.put("traceHash", String.format(Locale.ROOT, "%016x", report.traceHash()));
        result.put("handovers", report.faults().handovers());
        // Also the faults that never fired, with a zero.
        Map<String, Long> fired = new TreeMap<>();
        simulation.faultNames().forEach(name -> fired.put(name, 0L));
        fired.putAll(report.faults().fired());
        result.put("faultsFired", fired);
        result.put("faultsFiredByRole", report.faults().byRole());
        if (byzantine != null) {
            result.put("byzantine", behaviours(report));
        }
        SortedSet<String> unchanged = simulation.fields();
        if (!unchanged.isEmpty()) {
            if (output.json()) {
                result.put("changedFields", report.byzantine().changedFields());
            }
            result.put("fields", unchanged.size());
            unchanged.removeAll(report.byzantine().changedFields().keySet());
            result.put("unchangedFields", List.copyOf(unchanged));
        }
        return result;
    }

    private Simulation simulation() {
        try {

            Map<String, String> others = new TreeMap<>(settings);
            boolean sync = Boolean.parseBoolean(others.getOrDefault(SYNC, "true"));
            others.remove(SYNC);
            Simulation simulation = Simulation.of(Protocols.named(group.protocol))
                    .nodes(group.nodes())
                    .time(simTime)
                    .faults(faults)
                    .services(true)
                    .varied(true)
                    .settings(Settings.of(others))
                    .sync(sync)
                    .distance(latency, bandwidth == null ? 0 : Units.bytes(bandwidth))
                    .timerDelay(timerDelay)
                    .commandCost(commandCost)
                    .signatures(realSignatures ? Signatures.ED25519 : Signatures.HASHES);
            Simulation sized = cores == null ? simulation : simulation.cores(cores);
            Simulation chosen = onlyFaults == null ? sized : sized.onlyFaults(numbers(onlyFaults));
            Simulation withClient = chosen.hostileClient(hostileClient);
            Simulation attacked = byzantine == null ? withClient : withByzantine(withClient, byzantine);
            return restricted(attacked);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), "see `concordat sim --help`");
        }
    }

    private Simulation restricted(Simulation simulation) {
        List<String> known = simulation.messages();
        if (known.isEmpty() && (fields || onlyMessages != null)) {
            throw new IllegalArgumentException(
                    "--fields and --only-messages need --byzantine any-field or --hostile-client");
        }
        if (onlyMessages == null) {
            return simulation;
        }
        List<String> names = onlyMessages.equals("none") ? List.of() : List.of(onlyMessages.split(",", -1));
        if (!known.containsAll(names)) {
            throw new IllegalArgumentException("--only-messages " + onlyMessages + ": the messages are " + known);
        }
        return simulation.onlyMessages(Set.copyOf(names));
    }

    private Simulation withByzantine(Simulation simulation, String names) {
        if (!ProtocolTraits.of(group.protocol).isByzantine()) {
            throw new IllegalArgumentException(
                    "--byzantine works only with pbft, because " + group.protocol + " trusts its members");
        }
        Integer chosen = byzantineNodes;
        return simulation.byzantine(chosen == null ? FaultModel.BYZANTINE.tolerated(group.nodes()) : chosen, names);
    }

    private static Map<String, Object> behaviours(SimulationReport report) {
        Map<String, Object> all = new LinkedHashMap<>();
        report.byzantine().byBehaviour().forEach((name, f) -> {
            Map<String, Object> one =
                    Json.object("told", f.deviated(), "refused", f.refused(), "accused", f.contradictions());
            one.put("deposed", f.deposed());
            one.put("executed", f.executed());
            all.put(name, one);
        });
        return all;
    }

    /** Reports violations in the order of the seeds. Returns whether there are none. */
    private boolean judge(Simulation simulation, Seeds range, SimulationReport report) {
        List<SimulationResult> failures = report.failures().stream()
                .sorted(Comparator.comparingLong(SimulationResult::seed))
                .toList();
        failures.stream().limit(MAX_NAMED).forEach(failure -> {
            var broken = failure.violations().get(0);
            complain(
                    "seed " + failure.seed() + " broke " + broken,
                    broken.invariant() + " is true in every run",
                    replay(failure.seed(), simTime, onlyFaults, onlyMessages));
        });
        if (failures.size() > MAX_NAMED) {
            Output.say("and " + (failures.size() - MAX_NAMED) + " seeds more");
        }
        boolean held = failures.isEmpty();
        if (range.count() >= SEEDS_THAT_MUST_FIRE_ALL && report.seeds() == range.count()) {
            for (String name : simulation.faultNames()) {
                if (!report.faults().fired().containsKey(name)) {
                    complain(
                            "fault " + name + " never fired in " + range.count() + " seeds: it is untested",
                            "every listed fault",
                            "Simulate longer, or leave it out of --faults.");
                    held = false;
                }
            }
            for (String missing : simulation.missingInHandovers(report)) {
                complain(
                        "no handover had " + missing + " in " + range.count() + " seeds: that is untested",
                        "void entries, and crashes in every step of a handover",
                        "Simulate longer, or select more changes in --faults.");
                held = false;
            }
            for (String missing : report.faults().missing(MEETINGS_THAT_MUST_SHOW)) {
                complain(missing, "every fault in every role", "The nemesis avoids it: see FaultContext.chooseNode.");
                held = false;
            }
        }
        return held;
    }

    private void complain(String message, String expected, String next) {
        ErrorCode code = ErrorCode.VERIFICATION_FAILED;
        output.failed(new CommandFailed(code.name(), message, expected, next, code.exit()));
    }

    /** All options of this call, but for one seed. */
    private String replay(long failed, Duration time, @Nullable String faultList, @Nullable String messageList) {
        StringBuilder command = new StringBuilder("concordat sim --protocol " + group.protocol + " --seed " + failed
                + " --sim-time " + time.toNanos() / 1_000 + "us");
        for (OptionSpec option :
                Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions()) {
            if (!OF_ONE_CALL.contains(option.longestName())) {
                option.originalStringValues().forEach(value -> command.append(' ')
                        .append(option.longestName())
                        .append('=')
                        .append(value));
            }
        }
        command.append(faultList == null ? "" : " --only-faults " + faultList);
        command.append(messageList == null ? "" : " --only-messages " + messageList);
        return command.append(" --trace").toString();
    }
}
