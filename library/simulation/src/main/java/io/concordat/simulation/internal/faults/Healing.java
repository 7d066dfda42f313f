package io.concordat.simulation.internal.faults;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.LeaderOrder;
import io.concordat.change.internal.LeaderPriorities;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.clients.SimulatedLeaderTasks;
import io.concordat.simulation.internal.clients.SimulatedServiceClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.invariants.ReplicationInvariants;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What one group must do after the faults, all within bounded time: every request is answered, new ones are
 * served, and the replicas become equal.
 */
public final class Healing {
    private static final long MILLI = 1_000_000;
    private static final long TICK = 10 * MILLI;
    private static final long BOUND = 30_000 * MILLI;
    /** With the wait of a member that has failed as a leader again and again. */
    private static final long LONGEST_PROBATION = 1_200_000 * MILLI;
    /** Longer than a hanging write, a full link or a connection to an ended incarnation can last. */
    private static final long REMNANTS_BOUND = 10_000 * MILLI;

    /** In the seeds with slow snapshots. Most of it is the cached replies of a flood. */
    private static final long LARGEST_SLOW_SNAPSHOT_BYTES = 256 << 10;

    private static final long REQUEST_TIMEOUT = 15_000 * MILLI;
    /** Long enough to show a cluster time that has stopped. */
    private static final long IDLE = 1_000 * MILLI;

    private final SimulatedCluster cluster;
    private final List<SimulatedClient> clients;
    private final VirtualTime time;
    private final int group;
    private final Invariants invariants;
    private int served;
    private int rounds;

    public Healing(SimulatedCluster cluster, List<SimulatedClient> clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.time = cluster.time;
        this.group = clients.get(0).group();
        this.invariants = cluster.invariantsOf(group);
    }

    /** Clients are served again, although the adversaries continue. */
    public void recover() {
        awaitRemnants();
        calm();
        long began = time.now();
        awaitLastEpoch();
        if (snapshotNanos() > BOUND && time.now() - began > REMNANTS_BOUND) {
            calm(); // The primaries have taken turns while a slow base was written.
        }
        await("every-request-answered", () -> inFlight() == 0, () -> inFlight() + " requests are unanswered");
        serve(clients, false);
        if (cluster.byzantine.any()) {
            nodes().stream()
                    .map(this::replication)
                    .flatMap(Optional::stream)
                    .distinct()
                    .forEach(ReplicationInvariants::servedAgain);
        }
        serve(clients, true);
        await(
                "replicas-whole",
                BOUND + cluster.turnNanos(),
                () -> nodes().stream().allMatch(n -> n.intact()),
                this::describe);
        letTimePass();
        await(
                "events-arrive",
                () -> missingEvents() == 0,
                () -> missingEvents() + " events have not reached their clients");
        long newest = invariants.feed.newestChange();
        await(
                "changes-arrive",
                () -> clients.stream().allMatch(client -> client.listenedThrough() >= newest),
                () -> "a listener has not got the changes up to " + newest + "; " + describe());
        nodes().stream().filter(node -> !node.votes()).forEach(this::readAt);
    }

    /** The learner itself answers a linearizable read. */
    private void readAt(SimulatedNode learner) {
        long before = invariants.learners.answersOf(learner.number);
        boolean[] asking = {false};
        await(
                "learners-answer-reads",
                () -> {
                    boolean done = invariants.learners.answersOf(learner.number) > before
                            || learner.votes()
                            || !nodes().contains(learner);
                    if (!done && !asking[0]) {
                        asking[0] = true;
                        clients.get(0).readAt(learner.number, REQUEST_TIMEOUT, outcome -> asking[0] = false);
                    }
                    return done;
                },
                () -> "learner " + learner.number + " leaves all reads to the voters; " + describe());
    }

    /** Under Raft a member of the highest priority comes to lead. Under PBFT, the member whose view it is. */
    public void awaitWantedLeader() {
        Configuration newest = cluster.epochs.newest();
        LeaderPriorities priorities = LeaderPriorities.of(newest.settings(), newest.roster());
        List<Integer> order = LeaderOrder.of(newest.membership(), group, EpochStart.of(newest));
        Predicate<SimulatedNode> wanted = node -> newest.roster().byzantine()
                ? node.number == order.get((int) (node.monitor(group).term() % order.size()))
                : priorities.of(node.number) == priorities.of(order.get(0));
        await(
                "leader-where-wanted",
                LONGEST_PROBATION,
                () -> nodes().stream()
                        .filter(node -> node.monitor(group).leads())
                        .allMatch(wanted),
                () -> "the order is " + order + "; " + describe());
    }

    public void awaitTasks(SimulatedLeaderTasks tasks) {
        await("task-at-the-leader", () -> tasks.runAtLeaders(group), () -> "a leader runs no task; " + describe());
    }

    /** A further change would give the group new replicas, and hide that the present ones serve nobody. */
    public void serveBeforeLastChange() {
        served = 0;
        request(clients.get(0), false);
        await(
                "fresh-requests-served",
                () -> served > 0 || cluster.epochs.newest().hasRemoved(group),
                () -> "group " + group + " answers no read; " + describe());
    }

    /** The cluster still accepts a change, and all members and clients follow it. */
    public void changeOnceMore(ChangeFaults changes) {
        CompletableFuture<?> done = changes.last();
        await(
                "changes-go-on",
                BOUND + 2 * cluster.turnNanos(),
                done::isDone,
                () -> changes.lastFailure() + "; " + describe());
        awaitLastEpoch();
        serve(clients, true);
        await(
                "clients-reach-last-epoch",
                () -> clients.stream().allMatch(client -> client.client().epoch() == epoch()),
                () -> "epoch " + epoch() + " is the last; the clients are in "
                        + clients.stream()
                                .map(client -> client.client().epoch())
                                .toList());
    }

    /** Makes the upgrades that the faults have prevented. A Byzantine voter can prevent them for ever. */
    public void finishUpgrades(ChangeFaults changes) {
        while (changes.upgrades.remain() && !cluster.byzantine.any() && !invariants.checks.broken()) {
            CompletableFuture<?> done = changes.upgrade();
            await("upgrades-succeed", BOUND + 2 * cluster.turnNanos(), done::isDone, changes::lastFailure);
            awaitLastEpoch();
            serve(clients, true);
            serve(clients, false);
        }
    }

    /** The group was removed: its client is told so, and the members keep nothing of it. */
    public void awaitRemoval() {
        Outcome[] last = {new Outcome.Unknown("no answer")};
        clients.get(0).read(REQUEST_TIMEOUT, outcome -> last[0] = outcome);
        await(
                "removed-groups-refuse",
                () -> last[0] instanceof Outcome.Refused refused
                        && refused.message().contains("was removed"),
                () -> "a read of the removed group " + group + " has " + last[0]);
        nodes().forEach(SimulatedNode::discardOtherLog);
        await(
                "removed-groups-leave-nothing",
                () -> nodes().stream().noneMatch(node -> node.leftovers().contains(group)),
                () -> "the nodes "
                        + nodes().stream()
                                .filter(node -> node.leftovers().contains(group))
                                .map(node -> node.number)
                                .toList()
                        + " still store group " + group);
    }

    /** Changes of the view count from now on. */
    private void calm() {
        nodes().stream()
                .map(this::replication)
                .flatMap(Optional::stream)
                .distinct()
                .forEach(epoch -> epoch.calmFrom(term()));
    }

    /** This needs no load. */
    private void awaitLastEpoch() {
        await(
                "members-reach-last-epoch",
                BOUND + cluster.turnNanos() + snapshotNanos(),
                () -> cluster.epochs.inForce() == epoch()
                        && cluster.nodes.size()
                                == cluster.epochs.newest().roster().members().size()
                        && nodes().stream().allMatch(node -> node.runsIn(epoch())),
                () -> "epoch " + epoch() + " is the last, and " + cluster.epochs.inForce() + " is in force; "
                        + describe());
    }

    /** The time to write a snapshot at the agreed rate. A member that is behind waits for the base of the epoch. */
    private long snapshotNanos() {
        long rate = cluster.epochs.newest().settings().bytes("snapshot.write-rate", "128MiB");
        return LARGEST_SLOW_SNAPSHOT_BYTES * 1_000 * MILLI / Math.max(1, rate);
    }

    private long epoch() {
        return cluster.epochs.newest().epoch();
    }

    private List<SimulatedNode> nodes() {
        return cluster.correctNodes();
    }

    /** The replication invariants of the newest epoch, if {@code node} runs the protocol in it. */
    private Optional<ReplicationInvariants> replication(SimulatedNode node) {
        return node.monitor(group).replicationOf(cluster.epochs.newest().epochOf(group));
    }

    /** Without requests the nodes hold nothing for clients, and their states are equal. */
    public void settle() {
        // Over slow links the keep-alives of short sessions overlap, so that one of them is always pending.
        time.after(BOUND / 3, null, Activity.CONTROL, () -> clients.forEach(SimulatedClient::closeSession));
        long[] pending = new long[nodes().size()];
        Arrays.fill(pending, -1);
        // A Byzantine primary may ignore one backup for ever: that one cannot replace it alone.
        await(
                "accounts-empty",
                () -> cluster.nodes.stream().anyMatch(n -> n.monitor(group).leads() && !nodes().contains(n))
                        || all(pending, 0, clients.get(0)::pendingBytes),
                () -> "bytes still held for clients: " + Arrays.toString(pending));
        long[] indexes = new long[nodes().size()];
        Arrays.fill(indexes, -1);
        await(
                "replicas-equal",
                () -> all(indexes, Math.max(0, indexes[0]), clients.get(0)::compareState),
                () -> "states at " + Arrays.toString(indexes) + "; " + describe());
        // A draft that stays open blocks every purge of its member.
        nodes().forEach(node -> await(
                "drafts-end",
                BOUND + snapshotNanos(),
                () -> node.host()
                        .filter(host -> host.metrics(group).getSnapshotUnderWay())
                        .isEmpty(),
                () -> "node " + node.number + " still has the draft of a snapshot open; " + describe()));
    }

    /** Each of these clients gets a new write, or a new read, answered. */
    private void serve(List<SimulatedClient> asking, boolean write) {
        int requests = asking.size();
        served = 0;
        asking.forEach(client -> request(client, write));
        // Where sessions are few, a client may have to wait until those of its ended incarnations expire.
        await(
                "fresh-requests-served",
                BOUND
                        + (write && cluster.services && group == SimulatedCluster.GROUP
                                ? SimulatedServiceClient.SESSION_NANOS
                                : 0),
                () -> served == requests,
                () -> (requests - served) + " of " + requests + " fresh requests are not served; " + describe());
    }

    /**
     * Sessions of dead clients end within twice their time to live, and the time to replace a leader. This bounds
     * how much a Byzantine primary can slow down cluster time. Under a correct leader it follows real time closely.
     */
    private void letTimePass() {
        long term = term();
        long epoch = epoch();
        boolean correctLeader = nodes().stream()
                .anyMatch(n -> n.monitor(group).leads() && n.monitor(group).term() == term);
        long clusterTime = invariants.execution.clusterTime();
        long began = time.now();
        Map<Bytes, Long> orphans = invariants.clients.orphans();
        long longest = orphans.values().stream().max(Long::compare).orElse(0L);
        await(
                "dead-sessions-end",
                2 * longest + REQUEST_TIMEOUT,
                () -> orphans.isEmpty() && time.now() - began >= IDLE,
                () -> "sessions of dead clients: " + orphans.keySet());
        long passed = (long) ((time.now() - began) * countedShare());
        serve(clients.subList(0, 1), true);
        if (correctLeader && term == term() && epoch == epoch() && !invariants.checks.broken()) {
            invariants.execution.advanced(invariants.execution.clusterTime() - clusterTime, passed);
        }
    }

    /** Raft takes a gap between ticks beyond half an election timeout for a pause, which is no cluster time. */
    private double countedShare() {
        if (cluster.plan.lateNanos == 0 || !cluster.omitsPauses(group)) {
            return 1;
        }
        return Math.min(1, cluster.electionNanos(group) / 2.0 / (cluster.plan.lateNanos + TICK));
    }

    private long term() {
        return nodes().stream()
                .filter(n -> epoch() == 0 || replication(n).isPresent())
                .mapToLong(n -> n.monitor(group).term())
                .max()
                .orElse(0);
    }

    private long missingEvents() {
        return clients.stream().mapToLong(SimulatedClient::missingEvents).sum();
    }

    /**
     * Faults leave something behind: a hanging write returns late, a frame on a slow link arrives late, a
     * connection may still lead to an ended incarnation, and a transfer of leadership may still dismiss one primary
     * after another. Until this has passed, a view of a correct primary may fail. What lasts longer than its
     * bound is not a remnant, and the cluster must cope with it.
     */
    private void awaitRemnants() {
        awaitLateEffects();
        awaitRemnant(() -> clients.stream().noneMatch(SimulatedClient::transfersLeadership));
        long decided = nodes().stream().mapToLong(this::executed).max().orElse(0);
        awaitRemnant(() -> connected() && nodes().stream().allMatch(n -> !n.votes() || executed(n) >= decided));
    }

    /** As {@link #awaitRemnants}, but replicas may still be behind. */
    public void awaitConnections() {
        awaitLateEffects();
        time.runUntil(nodes().stream()
                .mapToLong(n -> n.incarnation().frozenUntil())
                .max()
                .orElse(0));
        awaitRemnant(this::connected);
    }

    private void awaitLateEffects() {
        long last = clients.stream().mapToLong(SimulatedClient::pausedUntil).reduce(time.now(), Math::max);
        for (SimulatedNode node : nodes()) {
            last = Math.max(last, node.disk.faults().lastReturn());
            for (SimulatedNode other : nodes()) {
                last = Math.max(
                        last, cluster.network.link(node.number, other.number).lastArrival());
            }
            // A large request that has entered a slow link holds up the later ones on its connection.
            for (SimulatedClient client : clients) {
                last = Math.max(
                        last,
                        cluster.network.link(client.machine(), node.number).lastArrival());
            }
        }
        time.runUntil(last);
    }

    private void awaitRemnant(BooleanSupplier gone) {
        long until = time.now() + REMNANTS_BOUND;
        while (!gone.getAsBoolean() && time.now() < until && !invariants.checks.broken()) {
            time.runUntil(time.now() + 50 * MILLI);
        }
    }

    /** A replica that still fetches what was decided during the faults can neither lead nor vote. */
    private long executed(SimulatedNode node) {
        return invariants.execution.applied(node.number);
    }

    private boolean connected() {
        return nodes().stream().allMatch(one -> nodes().stream()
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
            if (invariants.checks.broken()) {
                return;
            }
            if (time.now() >= until) {
                invariants.checks.violated(invariant, "after " + bound / MILLI + " ms without faults: " + state.get());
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
            } else if (!cluster.epochs.newest().hasRemoved(group)) {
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
                question.ask(nodes().get(i).number, answer -> answers[slot] = answer);
            }
        }
        return false;
    }

    private String describe() {
        return nodes().stream()
                .map(node -> "node " + node.number + (node.up() ? " " + node.describe(group) : " is down"))
                .collect(Collectors.joining("; "));
    }
}
