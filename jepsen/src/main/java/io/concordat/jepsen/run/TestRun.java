package io.concordat.jepsen.run;

import io.concordat.files.ConfigKeys;
import io.concordat.jepsen.check.Checker;
import io.concordat.jepsen.check.Checker.Judgement;
import io.concordat.jepsen.check.Checker.Judgement.Validity;
import io.concordat.jepsen.check.SearchBudget;
import io.concordat.jepsen.check.Verdict;
import io.concordat.jepsen.check.Window;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.internal.TestedMachine;
import io.concordat.jepsen.nemesis.FaultScheduler;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.jepsen.nemesis.FaultTools;
import io.concordat.jepsen.nemesis.FaultTools.Tool;
import io.concordat.jepsen.nemesis.Nemeses.Selection;
import io.concordat.jepsen.nemesis.NemesisContext;
import io.concordat.jepsen.workload.ClusterWorkload;
import io.concordat.jepsen.workload.OperationRecorder;
import io.concordat.jepsen.workload.TypedWorkload;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run from an empty directory to a verdict: a cluster of processes, clients, faults, healing, reading back,
 * checking. {@link #stop} ends the faults early; what was recorded is checked all the same.
 */
public final class TestRun {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration SHORTEST_CALM = Duration.ofSeconds(2);
    private static final Duration LONGEST_CALM = Duration.ofSeconds(8);

    private final RunPlan plan;
    private final ClusterWorkload workload;
    private final Listener listener;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable FaultScheduler scheduler;
    private volatile Supplier<Set<Integer>> corrupted = Set::of;

    /** Reports progress, on several threads. Must not block. */
    public interface Listener {
        /** Starting, running, healing, checking. */
        default void phase(String description) {}

        /** A fault began or ended. */
        default void fault(String description) {}

        /** About once a second while clients work. */
        default void progress(long millis, int operations) {}

        /** About once a second while the history is checked. */
        default void checking(long millis) {}
    }

    public TestRun(RunPlan plan, ClusterWorkload workload, Listener listener) {
        this.plan = plan.checked();
        this.workload = workload;
        this.listener = listener;
    }

    /** Any thread: ends the faults; the run continues to its verdict. */
    public void stop() {
        stopped.countDown();
        FaultScheduler running = scheduler;
        if (running != null) {
            running.stop();
        }
    }

    /** Blocks until there is a verdict. All processes have ended when it returns. */
    public RunResult run() throws IOException, InterruptedException {
        long began = System.nanoTime();
        Files.createDirectories(plan.directory());
        Set<Tool> needed = plan.nemeses().stream()
                .flatMap(chosen -> chosen.nemesis().needs().stream())
                .collect(Collectors.toSet());
        RunLog log;
        FinalChecks.Findings end;
        // The tools are closed after the cluster: a disk cannot be unmounted while a process has files open on it.
        try (FaultTools tools = new FaultTools(plan.directory(), needed, plan.nodes(), plan.port());
                TestedCluster cluster = cluster(tools)) {
            tools.mount(cluster);
            start(cluster);
            log = new RunLog(this::stop);
            try (Ticker watch = new Ticker(() -> watchStates(cluster, log))) {
                underFaults(cluster, tools, log);
                listener.phase(
                        log.aborted()
                                ? "ending early: the run cannot be valid"
                                : "healing: every node runs again, everything is read back, states are compared");
                OperationRecorder reader = new OperationRecorder(plan.clients(), plan.clients() + 1, log, () -> {});
                end = new FinalChecks(cluster, workload, reader, log).run();
            }
            watchStates(cluster, log);
        }
        listener.phase("checking " + log.eventCount() + " events");
        long checking = System.nanoTime();
        try (Ticker ticker = new Ticker(() -> listener.checking((System.nanoTime() - checking) / 1_000_000))) {
            RunResult result = judge(log, end, began);
            listener.phase("verdict: " + result.validity().name().toLowerCase(Locale.ROOT));
            return result;
        }
    }

    private TestedCluster cluster(FaultTools tools) throws IOException {
        TestedMachine machine = workload instanceof TypedWorkload<?, ?> typed ? typed.machine() : null;
        Map<String, String> settings = new HashMap<>(Map.of("jvm.heap", "256MiB", "snapshot.every-commands", "300"));
        // The fault "memory" restarts nodes with the least heap there may be.
        settings.putAll(MemoryPlan.reducedDefaults(
                machine == null ? 1 : 2, ConfigKeys.named("jvm.heap").least()));
        settings.put("services", String.join(",", workload.services()));
        if (machine != null) {
            settings.put("groups", TestedMachine.GROUP);
        }
        settings.putAll(plan.settings());
        TestedCluster.Layout layout = new TestedCluster.Layout(
                plan.protocol(),
                plan.nodes(),
                plan.port(),
                plan.clients(),
                plan.seed(),
                plan.classPath(),
                settings,
                tools.addresses(),
                plan.distance());
        return TestedCluster.make(plan.directory().resolve("cluster"), layout, tools::prepare, machine);
    }

    private void start(TestedCluster cluster) throws IOException {
        listener.phase("starting " + plan.nodes() + " nodes of " + plan.protocol() + ", seed " + plan.seed());
        try {
            cluster.processes().startAll(START_TIMEOUT);
        } catch (TimeoutException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void underFaults(TestedCluster cluster, FaultTools tools, RunLog log) throws InterruptedException {
        listener.phase("running " + workload.name() + " with " + plan.clients() + " clients for "
                + plan.time().toSeconds() + " s");
        Random random = new Random(plan.seed());
        try (Ticker ticker = new Ticker(() -> listener.progress(log.now() / 1_000_000, log.eventCount() / 2));
                RunClients clients = new RunClients(cluster, workload, plan, log, random)) {
            long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
            boolean connected = false;
            while (!connected && stopped.getCount() > 0 && System.nanoTime() - deadline < 0) {
                connected = clients.awaitConnected(POLL);
            }
            stopped.await(calm().toNanos(), TimeUnit.NANOSECONDS);
            NemesisContext context = new NemesisContext(cluster, new Random(random.nextLong()), tools, clients);
            corrupted = context::corrupted;
            FaultScheduler running = new FaultScheduler(context, plan.nemeses(), random.nextLong(), recording(log));
            scheduler = running;
            Duration left = plan.time().minus(calm());
            if (stopped.getCount() > 0) {
                running.run(left.isNegative() ? Duration.ZERO : left);
            }
            if (running.failure() != null) {
                log.defect("a fault could not be started or healed: " + running.failure());
            }
        }
    }

    /** The time without faults at first, in which the nodes warm up and the {@link Yardstick} is measured. */
    private Duration calm() {
        long share = plan.time().dividedBy(8).toMillis();
        return Duration.ofMillis(Math.max(SHORTEST_CALM.toMillis(), Math.min(LONGEST_CALM.toMillis(), share)));
    }

    private void watchStates(TestedCluster cluster, RunLog log) throws InterruptedException {
        // For an index that is never reached, the nodes answer without hashing their states.
        Map<Integer, StatusReply> statuses = cluster.status(Long.MAX_VALUE, Duration.ZERO);
        // Read after the answers, so that it has every node that was corrupted before one of them.
        StateEvidence.difference(statuses, corrupted.get()).ifPresent(log::statesDiffered);
    }

    private interface Tick {
        void run() throws InterruptedException;
    }

    /** Calls once a second until it is closed. */
    private static final class Ticker implements AutoCloseable {
        private final CountDownLatch done = new CountDownLatch(1);
        private final Thread thread;

        Ticker(Tick tick) {
            thread = new Thread(
                    () -> {
                        try {
                            while (!done.await(1, TimeUnit.SECONDS)) {
                                tick.run();
                            }
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    },
                    "progress");
            thread.start();
        }

        @Override
        public void close() throws InterruptedException {
            done.countDown();
            thread.join();
        }
    }

    private FaultScheduler.Listener recording(RunLog log) {
        return new FaultScheduler.Listener() {
            @Override
            public void struck(String nemesis, String target) {
                listener.fault(nemesis + " " + target);
            }

            @Override
            public void healed(FaultSpan fault) {
                log.fault(fault);
                listener.fault(fault.nemesis() + " " + fault.target() + " is over");
            }

            @Override
            public long now() {
                return log.now();
            }

            @Override
            public boolean answeredSince(long nanos) {
                return log.answeredSince(nanos);
            }
        };
    }

    private RunResult judge(RunLog log, FinalChecks.Findings end, long began) {
        List<HistoryEvent> events = log.history();
        HistoryBuilder history = new HistoryBuilder(Notation.EDN);
        events.forEach(history::accept);
        History finished = history.finish();
        long limit = plan.checkLimit().toNanos();
        Judgement judgement = Checker.standard().judge(workload.model(), finished, SearchBudget.of(limit));
        Window<?> window = judgement.validity() == Validity.INVALID && judgement.decisive() != null
                ? Window.find(judgement.decisive().problem(), SearchBudget.of(limit))
                        .orElse(null)
                : null;
        List<String> violations = new ArrayList<>();
        new RunHistory(events, log.faults())
                .explain(judgement, window)
                .ifPresent(why -> violations.add(
                        "the history is not linearizable: " + why.summary() + ViolationContext.of(judgement, window)));
        workload.violation().ifPresent(violations::add);
        log.difference().ifPresent(violations::add);
        if (!end.difference().isEmpty()) {
            violations.add(end.difference());
        }
        if (log.difference().isPresent() || !end.difference().isEmpty()) {
            differingValues().ifPresent(violations::add);
        }
        List<String> names =
                plan.nemeses().stream().map(s -> s.nemesis().name()).distinct().toList();
        Map<String, FaultImpact.Count> counts =
                FaultImpact.counts(names, FaultImpact.calls(events, log.now()), log.faults());
        // What an aborted run has not got to is no news.
        List<String> undecided = log.aborted() ? log.defects() : undecided(judgement, finished, end, log, counts);
        Validity validity =
                !violations.isEmpty() ? Validity.INVALID : !undecided.isEmpty() ? Validity.UNKNOWN : Validity.VALID;

        return new RunResult(
                plan,
                workload.name(),
                workload.modelName(),
                validity,
                Stream.concat(violations.stream(), undecided.stream()).toList(),
                events,
                judgement,
                window,
                log.difference().isPresent() && end.difference().isEmpty() ? Map.of() : end.hashes(),
                log.faults(),
                counts,
                log.clientErrors(),
                (System.nanoTime() - began) / 1e9);
    }

    private Optional<String> differingValues() {
        Map<Integer, Path> homes = new HashMap<>();
        for (int node = 1; node <= plan.nodes(); node++) {
            homes.put(node, plan.directory().resolve("cluster").resolve(TestedCluster.node(node)));
        }
        homes.keySet().removeAll(corrupted.get());
        return workload instanceof TypedWorkload<?, ?> typed
                ? typed.machine().differingValues(homes)
                : Optional.empty();
    }

    private List<String> undecided(
            Judgement judgement,
            History history,
            FinalChecks.Findings end,
            RunLog log,
            Map<String, FaultImpact.Count> counts) {
        List<String> reasons = new ArrayList<>();
        if (judgement.decisive() != null && judgement.decisive().verdict() instanceof Verdict.Unknown unknown) {
            reasons.add("the history could not be decided: " + unknown.cause());
        }
        reasons.addAll(log.defects());
        if (!end.failure().isEmpty()) {
            reasons.add(end.failure());
        }
        // A run in which nothing was done is no proof.
        if (log.eventCount() == 0) {
            reasons.add("the run ended before its first operation");
        }
        Set<String> answered = history.operations().stream()
                .filter(Operation::completed)
                .map(Operation::f)
                .collect(Collectors.toSet());
        log.history().stream()
                .map(HistoryEvent::f)
                .distinct()
                .filter(f -> !answered.contains(f))
                .forEach(f -> reasons.add("no '" + f + "' was answered"
                        + log.clientErrors().keySet().stream()
                                .filter(error -> error.startsWith(f + " "))
                                .findFirst()
                                .map(error -> ": " + error)
                                .orElse("")));
        plan.nemeses().stream()
                .filter(Selection::named)
                .map(chosen -> chosen.nemesis().name())
                .distinct()
                .forEach(name -> Objects.requireNonNull(counts.get(name))
                        .whyUndecided(name)
                        .ifPresent(reasons::add));
        return reasons;
    }
}
