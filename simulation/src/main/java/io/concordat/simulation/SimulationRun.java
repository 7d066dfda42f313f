package io.concordat.simulation;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.simulation.SimulatedClient.ClientBehaviour;
import io.concordat.simulation.SimulationReport.ByzantineTally;
import io.concordat.simulation.internal.SimulatedServiceClient;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One seed: disks are formatted, faults happen, and everything must recover. */
final class SimulationRun {
    private static final long SLICE = 10_000_000;
    private static final long BEFORE_FAULTS = 500_000_000;

    private final long seed;
    private final SimulatedCluster cluster;
    private final SimulatedClient.Tally tally = new SimulatedClient.Tally();
    private final List<SimulatedClient> clients;
    private final FaultInjector faults;
    private final SimulatedClient.@Nullable HostileClient hostile;

    /** @param behaviours one for each client */
    SimulationRun(SimulationPlan plan, long seed, Supplier<ClientBehaviour> behaviours) {
        this.seed = seed;
        this.cluster = new SimulatedCluster(plan, seed);
        this.clients = SimulatedClient.all(cluster, tally, behaviours);
        this.faults = new FaultInjector(cluster, clients);
        this.hostile = plan.hostileClient ? new SimulatedClient.HostileClient(cluster, seed) : null;
    }

    SimulationResult run() {
        VirtualTime time = cluster.time;
        for (SimulatedNode node : cluster.nodes) {
            node.format();
            node.start();
        }
        clients.forEach(SimulatedClient::start);
        time.after(BEFORE_FAULTS, null, Activity.CONTROL, faults::begin);
        long end = cluster.plan.nanos;
        // Stops soon after the first violation: later ones are its consequences.
        while (time.now() < end && !cluster.invariants.checks.broken()) {
            time.runUntil(Math.min(end, time.now() + SLICE));
        }
        faults.end();
        clients.forEach(SimulatedClient::quiesce);
        if (!cluster.invariants.checks.broken()) {
            Healing healing = new Healing(cluster, clients);
            healing.recover();
            if (hostile != null) {
                hostile.stop();
            }
            healing.settle();
        }
        ByzantineTally byzantine = cluster.byzantine.tally();
        if (hostile != null) {
            byzantine.changed(hostile.changedFields());
        }
        return new SimulationResult(
                seed,
                cluster.invariants.machine.explainedViolations(),
                time.now(),
                time.events(),
                cluster.invariants.checks.count(),
                faults.tally(),
                faults.list(),
                time.traceHash(),
                tally.asked,
                tally.replied,
                tally.refused,
                tally.unknown,
                byzantine);
    }

    /**
     * What the cluster must do after the faults, all within bounded time: every request is answered, new ones are
     * served, and the replicas become equal.
     */
    static final class Healing {
        private static final long MILLI = 1_000_000;
        private static final long TICK = 10 * MILLI;
        private static final long BOUND = 30_000 * MILLI;
        /** Longer than a hanging write, a full link or a connection to an ended incarnation can last. */
        private static final long REMNANTS_BOUND = 10_000 * MILLI;

        private static final long REQUEST_TIMEOUT = 15_000 * MILLI;
        /** Long enough to show a cluster time that has stopped. */
        private static final long IDLE = 1_000 * MILLI;

        private final SimulatedCluster cluster;
        private final List<SimulatedClient> clients;
        private final VirtualTime time;
        private final List<SimulatedNode> nodes;
        private int served;
        private int rounds;

        Healing(SimulatedCluster cluster, List<SimulatedClient> clients) {
            this.cluster = cluster;
            this.clients = clients;
            this.time = cluster.time;
            this.nodes = cluster.correctNodes();
        }

        /** Clients are served again, although the adversaries continue. */
        void recover() {
            awaitRemnants();
            cluster.invariants.replication.calmFrom(term());
            await("every-request-answered", () -> inFlight() == 0, () -> inFlight() + " requests are unanswered");
            serve(clients, false);
            if (cluster.byzantine.any()) {
                cluster.invariants.replication.servedAgain();
            }
            serve(clients, true);
            await("replicas-whole", () -> nodes.stream().allMatch(n -> n.monitor.intact()), this::describe);
            letTimePass();
            await(
                    "events-arrive",
                    () -> missingEvents() == 0,
                    () -> missingEvents() + " events have not reached their clients");
        }

        /** Without requests the nodes hold nothing for clients, and their states are equal. */
        void settle() {
            // Over slow links the keep-alives of short sessions overlap, so that one of them is always pending.
            time.after(BOUND / 3, null, Activity.CONTROL, () -> clients.forEach(SimulatedClient::closeSession));
            long[] pending = new long[nodes.size()];
            Arrays.fill(pending, -1);
            // A Byzantine primary may ignore one backup for ever: that one cannot replace it alone.
            await(
                    "accounts-empty",
                    () -> cluster.nodes.stream().anyMatch(n -> n.monitor.leads() && !nodes.contains(n))
                            || all(pending, 0, clients.get(0)::pendingBytes),
                    () -> "bytes still held for clients: " + Arrays.toString(pending));
            long[] indexes = new long[nodes.size()];
            Arrays.fill(indexes, -1);
            await(
                    "replicas-equal",
                    () -> all(indexes, Math.max(0, indexes[0]), clients.get(0)::compareState),
                    () -> "states at " + Arrays.toString(indexes) + "; " + describe());
        }

        /** Each of these clients gets a new write, or a new read, answered. */
        private void serve(List<SimulatedClient> asking, boolean write) {
            int requests = asking.size();
            served = 0;
            asking.forEach(client -> request(client, write));
            // Where sessions are few, a client may have to wait until those of its ended incarnations expire.
            await(
                    "fresh-requests-served",
                    BOUND + (write && cluster.services ? SimulatedServiceClient.SESSION_NANOS : 0),
                    () -> served == requests,
                    () -> (requests - served) + " of " + requests + " fresh requests are not served; " + describe());
        }

        /**
         * Sessions of dead clients end within twice their time to live, and the time to replace a leader. This bounds
         * how much a Byzantine primary can slow down cluster time. Under a correct leader it follows real time closely.
         */
        private void letTimePass() {
            long term = term();
            boolean correctLeader = nodes.stream().anyMatch(n -> n.monitor.leads() && n.monitor.term() == term);
            long clusterTime = cluster.invariants.execution.clusterTime();
            long began = time.now();
            Map<Bytes, Long> orphans = cluster.invariants.clients.orphans();
            long longest = orphans.values().stream().max(Long::compare).orElse(0L);
            await(
                    "dead-sessions-end",
                    2 * longest + REQUEST_TIMEOUT,
                    () -> orphans.isEmpty() && time.now() - began >= IDLE,
                    () -> "sessions of dead clients: " + orphans.keySet());
            long passed = (long) ((time.now() - began) * countedShare());
            serve(clients.subList(0, 1), true);
            if (correctLeader && term == term() && !cluster.invariants.checks.broken()) {
                cluster.invariants.execution.advanced(cluster.invariants.execution.clusterTime() - clusterTime, passed);
            }
        }

        /** Raft takes a gap between ticks beyond half an election timeout for a pause, which is no cluster time. */
        private double countedShare() {
            if (cluster.plan.lateNanos == 0 || !cluster.omitsPauses()) {
                return 1;
            }
            return Math.min(1, cluster.electionNanos() / 2.0 / (cluster.plan.lateNanos + TICK));
        }

        private long term() {
            return nodes.stream().mapToLong(n -> n.monitor.term()).max().orElse(0);
        }

        private long missingEvents() {
            return clients.stream().mapToLong(SimulatedClient::missingEvents).sum();
        }

        /**
         * Faults leave something behind: a hanging write returns late, a frame on a slow link arrives late, and a
         * connection may still lead to an ended incarnation. Until this has passed, a view of a correct primary may
         * fail. What lasts longer than its bound is not a remnant, and the cluster must cope with it.
         */
        private void awaitRemnants() {
            long last = clients.stream().mapToLong(SimulatedClient::pausedUntil).reduce(time.now(), Math::max);
            for (SimulatedNode node : nodes) {
                last = Math.max(last, node.disk.faults().lastReturn());
                for (SimulatedNode other : nodes) {
                    last = Math.max(
                            last,
                            cluster.network.link(node.number, other.number).lastArrival());
                }
            }
            time.runUntil(last);
            long until = time.now() + REMNANTS_BOUND;
            long decided = nodes.stream().mapToLong(this::executed).max().orElse(0);
            while (!(connected() && nodes.stream().allMatch(n -> executed(n) >= decided))
                    && time.now() < until
                    && !cluster.invariants.checks.broken()) {
                time.runUntil(time.now() + 50 * MILLI);
            }
        }

        /** A replica that still fetches what was decided during the faults can neither lead nor vote. */
        private long executed(SimulatedNode node) {
            return cluster.invariants.execution.applied(node.number);
        }

        private boolean connected() {
            return nodes.stream().allMatch(one -> nodes.stream()
                    .allMatch(other -> one == other || cluster.network.connected(one.number, other.number)));
        }

        private int inFlight() {
            return clients.stream().mapToInt(SimulatedClient::inFlight).sum();
        }

        /** Checks {@code done} every 50 ms. It is a violation if that takes too long. */
        private void await(String invariant, BooleanSupplier done, Supplier<String> state) {
            await(invariant, BOUND, done, state);
        }

        private void await(String invariant, long bound, BooleanSupplier done, Supplier<String> state) {
            long until = time.now() + bound;
            while (!done.getAsBoolean()) {
                if (cluster.invariants.checks.broken()) {
                    return;
                }
                if (time.now() >= until) {
                    cluster.invariants.checks.violated(
                            invariant, "after " + bound / MILLI + " ms without faults: " + state.get());
                    return;
                }
                time.runUntil(time.now() + 50 * MILLI);
            }
        }

        /** Repeats a request until it is served: a session may have expired during the faults. */
        private void request(SimulatedClient client, boolean write) {
            Consumer<Outcome> then = outcome -> {
                if (outcome instanceof Outcome.Reply) {
                    served++;
                } else {
                    time.after(100 * MILLI, null, Activity.WORKLOAD, () -> request(client, write));
                }
            };
            if (write) {
                client.write(REQUEST_TIMEOUT, then);
            } else {
                client.read(REQUEST_TIMEOUT, then);
            }
        }

        private interface Question {
            void ask(int node, LongConsumer answer);
        }

        /** Whether all nodes have answered {@code expected}. Asks them again every fifth time. */
        private boolean all(long[] answers, long expected, Question question) {
            if (Arrays.stream(answers).allMatch(answer -> answer == expected)) {
                return true;
            }
            if (rounds++ % 5 == 0) {
                for (int i = 0; i < answers.length; i++) {
                    int slot = i;
                    question.ask(nodes.get(i).number, answer -> answers[slot] = answer);
                }
            }
            return false;
        }

        private String describe() {
            return nodes.stream()
                    .map(node -> "node " + node.number + (node.up() ? " " + node.monitor.describe() : " is down"))
                    .collect(Collectors.joining("; "));
        }
    }
}
