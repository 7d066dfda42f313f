package io.concordat.simulation;

import io.concordat.change.Configuration;
import io.concordat.simulation.SimulationReport.ByzantineTally;
import io.concordat.simulation.SimulationReport.FaultTally;
import io.concordat.simulation.SimulationResult.Violation;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.clients.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.internal.clients.SimulatedLeaderTasks;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.faults.DifferingMembers;
import io.concordat.simulation.internal.faults.FaultInjector;
import io.concordat.simulation.internal.faults.Healing;
import io.concordat.simulation.internal.faults.InvalidChanges;
import io.concordat.simulation.internal.faults.ProgressWatch;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.MachineWarnings;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.restore.SeededRestores;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.ByzantineCounts;
import io.concordat.simulation.internal.world.FaultCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One seed: disks are formatted, faults happen, and everything must recover. */
final class SimulationRun {
    private static final long SLICE = 10_000_000;
    private static final long BEFORE_FAULTS = 500_000_000;

    private final long seed;
    final SimulatedCluster cluster;
    private final SimulatedClient.Tally tally = new SimulatedClient.Tally();
    final List<SimulatedClient> clients;
    final SimulatedLeaderTasks leaderTasks;
    /** One for each further group that has come into force. */
    private final List<SimulatedClient> ofOtherGroups = new ArrayList<>();

    private final FaultInjector faults;
    private final SimulatedClient.@Nullable HostileClient hostile;
    private final InvalidChanges invalidChanges;
    private final @Nullable ProgressWatch progress;
    private boolean healing;

    /** @param behaviours one for each client */
    SimulationRun(SimulationPlan plan, long seed, Supplier<ClientBehaviour> behaviours) {
        this.seed = seed;
        this.cluster = new SimulatedCluster(plan, seed);
        this.clients = SimulatedClient.all(cluster, tally, behaviours);
        this.leaderTasks = new SimulatedLeaderTasks(cluster, seed);
        this.faults = new FaultInjector(cluster, clients);
        this.invalidChanges = new InvalidChanges(cluster, seed);
        this.hostile = plan.hostileClient ? new SimulatedClient.HostileClient(cluster, seed) : null;
        this.progress = plan.load == null ? null : new ProgressWatch(cluster, plan.load, tally);
    }

    SimulationResult run() {
        VirtualTime time = cluster.time;
        start();
        long end = time.now() + cluster.plan.nanos;
        // Stops soon after the first violation: later ones are its consequences.
        while (time.now() < end && !cluster.invariants.checks.broken()) {
            time.runUntil(Math.min(end, time.now() + SLICE));
        }
        if (!cluster.invariants.checks.broken()) {
            SeededRestores.run(cluster, seed);
        }
        return finish();
    }

    void start() {
        start(BEFORE_FAULTS);
    }

    void start(long nanosBeforeFaults) {
        if (cluster.plan.varied) {
            cluster.tracer.line(0, "mix", cluster.plan.mix);
        }
        faults.differing().ifPresent(DifferingMembers::install);
        for (SimulatedNode node : cluster.nodes) {
            node.format();
            node.start();
        }
        clients.forEach(SimulatedClient::start);
        leaderTasks.start();
        startClientsOfNewGroups(cluster.first());
        cluster.epochs.onInForce(this::startClientsOfNewGroups);
        if (progress != null) {
            progress.beforeFaults();
        }
        faults.runEpisode();
        cluster.time.after(nanosBeforeFaults, null, Activity.CONTROL, faults::begin);
        invalidChanges.begin();
    }

    /** Ends the faults, and checks that everything recovers. */
    SimulationResult finish() {
        VirtualTime time = cluster.time;
        faults.end();
        invalidChanges.stop();
        healing = true;
        clients.forEach(SimulatedClient::quiesce);
        leaderTasks.quiesce();
        ofOtherGroups.forEach(SimulatedClient::quiesce);
        if (!cluster.invariants.checks.broken()) {
            heal();
            cluster.nodes.forEach(SimulatedNode::reportRefusals);
        }
        for (long epoch = 1; epoch <= cluster.epochs.newest().epoch(); epoch++) {
            cluster.tally.countInHandovers("epochs", 1);
            ChangeKind.between(cluster.decisions.configuration(epoch - 1), cluster.decisions.configuration(epoch))
                    .ifPresent(cluster.tally::count);
        }
        long sparing = cluster.decisions.sparingEpochs();
        cluster.tally.countInHandovers("epochs-sparing-groups", sparing);
        cluster.tally.countInHandovers("seeds-sparing-groups", Math.min(1, sparing));
        cluster.tally.countInHandovers(FaultCounts.VOID_ENTRIES, cluster.decisions.voidEntries());
        ByzantineCounts byzantine = cluster.byzantine.tally();
        if (hostile != null) {
            byzantine.changed(hostile.changedFields());
        }
        List<Violation> violations = violations();
        if (violations.isEmpty()) {
            warnOfFailedQuery();
        }
        return new SimulationResult(
                seed,
                violations,
                time.now(),
                time.events(),
                cluster.invariants.checks.count(),
                new FaultTally(faults.tally()),
                faults.list(),
                time.traceHash(),
                tally.asked,
                tally.replied,
                tally.refused,
                tally.unknown,
                new ByzantineTally(byzantine),
                cluster.invariants.clients.replyKinds());
    }

    private void startClientsOfNewGroups(Configuration configuration) {
        // The client of a group that was removed meanwhile is one with old files.
        while (ofOtherGroups.size() < configuration.lastGroup()) {
            SimulatedClient client = SimulatedClient.ofGroup(cluster, ofOtherGroups.size() + 1, tally);
            ofOtherGroups.add(client);
            client.rest(healing || cluster.changes.idleGroups());
            client.start();
        }
    }

    private void heal() {
        faults.differing().ifPresent(DifferingMembers::heal);
        Healing main = new Healing(cluster, clients);
        if (progress != null) {
            main.awaitConnections();
            progress.afterFaults();
        }
        main.recover();
        faults.changes().ifPresent(changes -> {
            List.copyOf(ofOtherGroups).forEach(client -> new Healing(cluster, List.of(client)).serveBeforeLastChange());
            main.finishUpgrades(changes);
            main.changeOnceMore(changes);
        });
        Configuration last = cluster.epochs.newest();
        ofOtherGroups.stream()
                .filter(client -> last.hasRemoved(client.group()))
                .forEach(client -> new Healing(cluster, List.of(client)).awaitRemoval());
        List<Healing> others = ofOtherGroups.stream()
                .filter(client -> !last.hasRemoved(client.group()))
                .map(client -> new Healing(cluster, List.of(client)))
                .toList();
        others.forEach(Healing::recover);
        if (cluster.plan.priorities) {
            main.awaitWantedLeader();
            others.forEach(Healing::awaitWantedLeader);
        }
        if (cluster.plan.leaderTasks) {
            main.awaitTasks(leaderTasks);
            others.forEach(group -> group.awaitTasks(leaderTasks));
        }
        if (hostile != null) {
            hostile.stop();
        }
        main.settle();
        others.forEach(Healing::settle);
    }

    private void warnOfFailedQuery() {
        MachineWarnings warnings = cluster.plan.warnings;
        for (int group = 0; warnings != null && group < cluster.possibleGroups(); group++) {
            cluster.invariantsOf(group).machine.failedQuery().ifPresent(failure -> warnings.failedQuery(seed, failure));
        }
    }

    /** All groups share the list. The mistakes of the machine are named as they show in group 0. */
    private List<Violation> violations() {
        List<Violation> all = cluster.invariants.machine.explainedViolations();
        for (int group = 1; all.isEmpty() && group < cluster.possibleGroups(); group++) {
            all = cluster.invariantsOf(group).machine.explainedViolations();
        }
        for (int group = 0; all.isEmpty() && group < cluster.possibleGroups(); group++) {
            cluster.invariantsOf(group).states.requireNoFalseRepair();
            all = List.copyOf(cluster.invariants.checks.violations());
        }
        return all;
    }
}
