package io.concordat.simulation.internal.faults;

import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.settings.DateTolerance;
import io.concordat.client.internal.change.Administration;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.SimulationResult.InjectedFault;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.cpu.MachineCpu;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.SeededSettings;
import io.concordat.simulation.internal.plan.Stops;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.FaultCounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which faults happen and when, and injects those of processes, clocks and clients. Each seed uses a part of
 * the allowed faults, at a pace of its own (swarm testing, Groce et al. 2012): with all faults at once, only the
 * coarsest ones would have an effect.
 */
public final class FaultInjector {
    private static final long MILLI = FaultContext.MILLI;
    private static final long[] PACES = {150, 500, 1_000, 2_500};
    private static final long CHRONY_SLEW_PPM = 83_333;

    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    /** Decides when faults happen; each has random numbers of its own. */
    private final RandomSource schedule;

    private final NetworkFaults network;
    private final StorageFaults storage;
    private final List<SimulatedClient> clients;
    private final List<FaultKind> kinds = new ArrayList<>();
    private final long pace;
    private final @Nullable ChangeFaults changes;
    private final @Nullable DifferingMembers differing;
    private final @Nullable GreyFaults grey;

    public FaultInjector(SimulatedCluster cluster, List<SimulatedClient> clients) {
        this.context = new FaultContext(cluster);
        this.cluster = cluster;
        this.random = context.random;
        this.schedule = random.split();
        this.network = new NetworkFaults(context);
        this.storage = new StorageFaults(context);
        this.clients = clients;
        List<FaultKind> allowed = List.copyOf(cluster.plan.faults);
        double share = random.between(15, 100) / 100.0;
        for (FaultKind kind : allowed) {
            if (allowed.size() < 4 || random.chance(share)) {
                kinds.add(kind);
            }
        }
        if (kinds.isEmpty() && !allowed.isEmpty()) {
            kinds.add(allowed.get(random.below(allowed.size())));
        }
        pace = PACES[random.below(PACES.length)] * MILLI;
        changes = cluster.changes.any() ? new ChangeFaults(context) : null;
        differing = changes == null ? null : new DifferingMembers(context, changes);
        grey = cluster.plan.greyFaults.isEmpty() ? null : new GreyFaults(context);
    }

    public FaultCounts tally() {
        return context.tally;
    }

    public Optional<ChangeFaults> changes() {
        return Optional.ofNullable(changes);
    }

    public Optional<DifferingMembers> differing() {
        return Optional.ofNullable(differing);
    }

    public List<InjectedFault> list() {
        return context.list();
    }

    /** Lets time pass during a {@link GreyEpisode} and the first changes, if any. Call it before {@link #begin}. */
    public void runEpisode() {
        if (grey != null) {
            grey.runEpisode(clients);
        }
        changes().ifPresent(ChangeFaults::settleTenants);
    }

    public void begin() {
        for (SimulatedNode node : cluster.nodes) {
            if (cluster.byzantine.needsRestarts(node.number)) {
                restartAgainAndAgain(node);
            }
        }
        if (!kinds.isEmpty()) {
            next();
        }
        if (!cluster.plan.cpuFaults.isEmpty()) {
            new CpuFaults(context).begin();
        }
        if (grey != null) {
            grey.begin();
        }
        if (cluster.plan.stops != Stops.NEVER) {
            new StopFaults(context).begin();
        }
        differing().ifPresent(DifferingMembers::begin);
        if (changes != null) {
            changes.begin();
            if (cluster.plan.lateRollbacks && cluster.plan.faults.contains(FaultKind.ROLLBACK)) {
                context.next(schedule.split(), new LateRollbacks(context, storage)::begin);
            }
        }
    }

    private void restartAgainAndAgain(SimulatedNode node) {
        context.later(300, 3_000, () -> {
            node.crash();
            context.restart(node, 1, 100);
            restartAgainAndAgain(node);
        });
    }

    private void next() {
        cluster.time.after(schedule.between(pace / 5, pace * 2), null, Activity.FAULT, () -> {
            if (!context.over()) {
                context.next(schedule.split(), this::injectAny);
                next();
            }
        });
    }

    /** If a fault is not possible now, another one is tried. */
    private void injectAny() {
        if (changes != null && changes.upgrades.needsCalm()) {
            return;
        }
        for (int attempt = 0; attempt < 5; attempt++) {
            FaultKind kind = kinds.get(random.below(kinds.size()));
            if (inject(kind)) {
                context.begun(kind);
                return;
            }
        }
    }

    /** Whether the fault was possible. */
    private boolean inject(FaultKind kind) {
        return switch (kind) {
            case CRASH -> context.crash(kind, context.chooseNode(), false);
            case POWERCUT -> context.crash(kind, context.chooseNode(), true);
            case CRASH_MID_STEP -> crashMidStep(kind, context.chooseNode(), false);
            case POWERCUT_MID_STEP -> crashMidStep(kind, context.chooseNode(), true);
            case POWERCUT_ALL, PAUSE_ALL, RESTART_STORM, PAUSE, SUSPEND, LATE_TIMERS, CLOCK_JUMP, CLOCK_DRIFT ->
                process(kind, context.chooseNode());
            case CLOCK_SLEW -> slewClocks(kind);
            case DROP, DUPLICATE, REORDER, DELAY, SLOW_LINK, PARTITION, RING, BRIDGE, ONE_WAY, RESET, CORRUPT_FRAME ->
                network.inject(kind);
            case SLOW_DISK,
                    STALLED_DISK,
                    FULL_DISK,
                    LOW_DISK,
                    FAILED_SYNC,
                    BIT_FLIP,
                    BIT_FLIP_LIVE,
                    TORN_TAIL,
                    WIPE,
                    ROLLBACK -> storage.inject(kind);
            case HANDOVER -> transferLeadership(kind);
            case UPGRADE -> upgrade(kind);
            case CLIENT_CRASH, CLIENT_PAUSE, CLIENT_SUSPEND, CLIENT_FLOOD, SLOW_READER -> client(kind);
        };
    }

    private boolean crashMidStep(FaultKind kind, SimulatedNode node, boolean power) {
        if (!node.up() || node.incarnation().crashArmed()) {
            return false;
        }
        // So few effects that some crashes happen while the node starts.
        node.incarnation().crashAfter(random.nextLong(60), context.step(() -> context.crash(kind, node, power)));
        return true;
    }

    private boolean process(FaultKind kind, SimulatedNode node) {
        int restarts = kind == FaultKind.RESTART_STORM ? random.below(6) + 3 : 0;
        if ((kind == FaultKind.RESTART_STORM || kind == FaultKind.PAUSE || kind == FaultKind.SUSPEND) && !node.up()) {
            return false;
        }
        if (kind == FaultKind.POWERCUT_ALL || kind == FaultKind.PAUSE_ALL) {
            context.count(kind);
        } else {
            context.count(kind, node);
        }
        switch (kind) {
            case POWERCUT_ALL ->
                cluster.nodes.forEach(each -> {
                    each.cutPower();
                    context.restart(each, 50, 1_500);
                });
            case RESTART_STORM -> restart(node, restarts);
            case PAUSE -> {
                long longest = random.chance(0.5) ? 400 : 4_000;
                node.incarnation().freezeUntil(cluster.time.now() + random.between(20, longest) * MILLI);
            }
            case SUSPEND ->
                node.clock.suspend(node.incarnation(), random.between(20, random.chance(0.5) ? 400 : 4_000) * MILLI);
            case PAUSE_ALL -> pauseAll(random.between(100, 10_000) * MILLI);
            case LATE_TIMERS -> {
                node.clock.late(cluster.plan.lateNanos + random.between(20, 400) * MILLI);
                context.later(500, 8_000, () -> node.clock.late(cluster.plan.lateNanos));
            }
            case CLOCK_JUMP -> {
                // Mostly the same clock, because the date is only checked while a minority is wrong.
                List<Integer> wrong = cluster.clocks.wrong();
                jumpClock(
                        wrong.isEmpty() || random.chance(0.1)
                                ? node
                                : cluster.find(wrong.get(0)).orElse(node));
            }
            case CLOCK_DRIFT -> {
                long most = random.chance(0.8) ? 1_000 : SeededSettings.MAX_DRIFT_PPM;
                node.clock.drift(random.between(-most, most));
            }
            default -> throw new IllegalArgumentException(kind + " is not a fault of a process");
        }
        return true;
    }

    private boolean slewClocks(FaultKind kind) {
        context.count(kind);
        Stream.concat(
                        cluster.nodes.stream().map(node -> node.clock),
                        clients.stream().map(SimulatedClient::clock))
                .filter(clock -> !clock.slews() && random.chance(0.7))
                .forEach(this::slew);
        return true;
    }

    /** A clock that slewing has moved is slewed back, so that it stays within a second of the right time. */
    private void slew(NodeClock clock) {
        boolean fast = clock.slewedNanos() == 0 ? random.chance(0.5) : clock.slewedNanos() < 0;
        clock.slew(fast ? CHRONY_SLEW_PPM : -CHRONY_SLEW_PPM);
        context.later(1_000, 8_000, () -> clock.slew(0));
    }

    /**
     * One clock is ahead by less than the pause of another member, whose late answers seem to confirm it. A third one
     * stays silent for longer, as one that is down.
     */
    private void hideWrongClock(SimulatedNode wrong) {
        long ahead = random.between(13_000, 16_000);
        cluster.clocks.jump(wrong.number, wrong.clock, ahead);
        List<SimulatedNode> others = cluster.nodes.stream()
                .filter(node -> node.number != wrong.number)
                .toList();
        context.later(1_500, 2_500, () -> {
            for (int i = 0; i < Math.min(2, others.size()); i++) {
                context.count(FaultKind.PAUSE, others.get(i));
                others.get(i).incarnation().freezeUntil(cluster.time.now() + (ahead + 1_000 + 3_000L * i) * MILLI);
            }
        });
    }

    private void jumpClock(SimulatedNode node) {
        if (cluster.clocks.wrong().isEmpty()
                && kinds.contains(FaultKind.PAUSE)
                && cluster.first().revision() >= Revisions.CLUSTER_CLOCK
                && cluster.time.now() + 24_000 * MILLI < cluster.plan.nanos
                && random.chance(0.1)) {
            hideWrongClock(node);
            return;
        }
        long day = 24 * 3_600_000;
        cluster.clocks.jump(node.number, node.clock, random.between(-day, day));
        if (cluster.first().revision() < Revisions.CLUSTER_CLOCK
                && DateTolerance.millis(
                                cluster.first().settings(), cluster.first().revision())
                        != DateTolerance.OFF) {
            // Such a member does not vote, so lasting jumps would soon leave nothing else to test.
            context.later(500, 4_000, () -> node.clock.setWall(cluster.dateMillis()));
        }
    }

    /** A Raft leader detects a pause that is longer than its election timeout, and omits it from cluster time. */
    private void pauseAll(long nanos) {
        long from = cluster.time.now();
        List<Incarnation> paused = cluster.incarnations();
        paused.forEach(each -> each.freezeUntil(from + nanos));
        for (GroupDefinition group : cluster.epochs.newest().groups()) {
            if (!cluster.omitsPauses(group.id())) {
                continue;
            }
            long undetected = cluster.electionNanos(group.id());
            cluster.time.after(nanos - 1, null, Activity.CONTROL, () -> {
                // A node that has restarted meanwhile was not paused.
                if (paused.equals(cluster.incarnations())) {
                    cluster.invariantsOf(group.id()).execution.pausedSince(from + undetected);
                }
            });
        }
    }

    private void restart(SimulatedNode node, int timesMore) {
        node.crash();
        context.restart(node, 1, 50);
        if (timesMore > 0) {
            context.later(60, 400, () -> restart(node, timesMore - 1));
        }
    }

    private boolean transferLeadership(FaultKind kind) {
        SimulatedNode successor = context.chooseNode();
        SimulatedClient operator = clients.get(random.below(clients.size()));
        if (!operator.up()) {
            return false;
        }
        context.count(kind, successor);
        operator.transferLeadership(successor.number);
        return true;
    }

    /**
     * The clients rest, each node writes a snapshot, and all nodes start again with other limits and another version of
     * the state machine. If one of them refuses that, because a command or a timer came after its snapshot, all return
     * to the old ones. Files are only edited in epoch 0, before an administrator has asked for a change. In seeds with
     * changes, one node may miss the edit.
     */
    private boolean upgrade(FaultKind kind) {
        SimulatedClient operator = clients.get(random.below(clients.size()));
        if (!operator.up()
                || cluster.upgrading()
                || (changes != null && changes.begun())
                || !cluster.nodes.stream().allMatch(SimulatedNode::up)) {
            return false;
        }
        context.count(kind);
        SimulatedNode straggler = differing != null && random.chance(0.6)
                ? differing.chooseStraggler().orElse(null)
                : null;
        cluster.upgrading(true);
        clients.forEach(client -> client.rest(true));
        context.later(50, 600, () -> {
            for (SimulatedNode node : cluster.nodes) {
                CompletableFuture<?> unused =
                        Administration.through(operator.client()).saveSnapshot(node.number, Duration.ofSeconds(2));
            }
        });
        cluster.time.after(random.between(700, 2_500) * MILLI, null, Activity.CONTROL, () -> {
            boolean possible =
                    !context.over() && cluster.correctNodes().stream().allMatch(this::startsAgain);
            if (possible) {
                stopAllAndUpgrade(straggler);
            }
            // Sooner than any message could arrive.
            cluster.time.after(1_000, null, Activity.CONTROL, () -> {
                boolean refused = possible && !cluster.correctNodes().stream().allMatch(SimulatedNode::up);
                if (refused) {
                    stopAllAndUpgrade(null);
                }
                if (cluster.tracer.on()) {
                    cluster.tracer.line(0, "upgrade", refused ? "refused" : possible ? "done" : "skipped");
                }
                cluster.upgrading(false);
                clients.forEach(client -> client.rest(false));
            });
        });
        return true;
    }

    private boolean startsAgain(SimulatedNode node) {
        return FaultContext.whole(node, cluster.time.now())
                && !node.disk.faults().full
                && !node.disk.faults().failNextSync;
    }

    /** The operator forgets {@code straggler}, which runs on with its files. */
    private void stopAllAndUpgrade(@Nullable SimulatedNode straggler) {
        for (SimulatedNode node : cluster.nodes) {
            if (differing != null && node.equals(straggler)) {
                differing.missesEdit(node, cluster.first());
            } else {
                node.files.keep(null);
                node.crash();
            }
        }
        cluster.upgrade();
        cluster.nodes.forEach(SimulatedNode::start);
    }

    private boolean client(FaultKind kind) {
        context.count(kind);
        // The last client must be served: it never floods the cluster and always reads.
        int unfair = Math.max(1, clients.size() - 1);
        boolean any =
                kind == FaultKind.CLIENT_CRASH || kind == FaultKind.CLIENT_PAUSE || kind == FaultKind.CLIENT_SUSPEND;
        SimulatedClient client = clients.get(random.below(any ? clients.size() : unfair));
        switch (kind) {
            case CLIENT_CRASH -> client.crash(random.between(1, 1_000) * MILLI);
            case CLIENT_PAUSE -> client.pause(random.between(50, 20_000) * MILLI);
            case CLIENT_SUSPEND -> client.suspend(random.between(50, 8_000) * MILLI);
            case CLIENT_FLOOD -> client.flood(random.below(8) + 1, random.below(60) + 1);
            case SLOW_READER -> client.stopReading(random.between(100, 5_000) * MILLI);
            default -> throw new IllegalArgumentException(kind + " is not a fault of a client");
        }
        return true;
    }

    /** Ends all faults: links work, corrupt disks are replaced, and every node is started. */
    public void end() {
        context.end();
        if (changes != null) {
            changes.end();
        }
        network.healAll();
        clients.forEach(client -> client.clock().slew(0));
        for (SimulatedNode node : cluster.nodes) {
            node.cpu().ifPresent(MachineCpu::heal);
            node.clock.drift(0);
            node.clock.slew(0);
            node.clock.setWall(cluster.dateMillis());
            node.clock.late(cluster.plan.lateNanos);
            node.incarnation().disarm();
            if (node.stopping()) {
                node.crash();
            }
            if (node.disk.isCorrupt()) {
                storage.replace(node);
            }
            node.disk.faults().heal();
            node.storeOnDisk().ifPresent(store -> store.runLow(false));
            context.restart(node, 1, 300);
        }
    }
}
