package io.concordat.simulation.internal.faults;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.LeaderOrder;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.protocol.Protocol;
import io.concordat.simulation.internal.clients.OpenLoad;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.cpu.Load;
import io.concordat.simulation.internal.cpu.MachineCpu;
import io.concordat.simulation.internal.invariants.Checks;
import io.concordat.simulation.internal.invariants.ProgressInvariants;
import io.concordat.simulation.internal.invariants.ProgressInvariants.Standing;
import io.concordat.simulation.internal.monitor.ReplicaMonitor;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Runs the load of a busy seed, before, during and after its faults, and tells {@link ProgressInvariants} of it. */
public final class ProgressWatch {
    private static final long STEP_NANOS = 50_000_000;
    private static final long USUAL_TIMEOUT_NANOS = 2_000_000_000L;
    private static final long USUAL_ELECTION_NANOS = 500_000_000L;

    /** A lag that has shrunk so often is left to the healing without load. */
    private static final int MOST_LAG_CHECKS = 3;

    private final SimulatedCluster cluster;
    private final VirtualTime time;
    private final Checks checks;
    private final Load load;
    private final OpenLoad commands;

    /** T: the request timeout, or four election timeouts. */
    private final long timeout;

    private final boolean shortTimeouts;
    private final SortedMap<Integer, Long> idleNanos = new TreeMap<>();
    private long idleAt;

    public ProgressWatch(SimulatedCluster cluster, Load load, SimulatedClient.Tally tally) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.checks = cluster.invariants.checks;
        this.load = load;
        this.commands = new OpenLoad(cluster, load, tally);
        long request = cluster.first().settings().durationNanos("pbft.request-timeout", "2s");
        long election = cluster.electionNanos(SimulatedCluster.GROUP);
        this.timeout = Math.max(request, 4 * election);
        this.shortTimeouts = request < USUAL_TIMEOUT_NANOS || election < USUAL_ELECTION_NANOS;
    }

    /** Lets time pass until the load runs. */
    public void beforeFaults() {
        commands.begin();
        SimulationPlan plan = cluster.plan;
        boolean otherCauses = shortTimeouts || plan.lateNanos > 0 || plan.bytesPerSecond > 0 || hasAdversary();
        for (int group = 0; load.mild() && !otherCauses && group < load.groups(); group++) {
            watchView(
                    group,
                    standings(group).values().stream()
                            .mapToLong(Standing::view)
                            .max()
                            .orElse(0));
        }
    }

    private boolean hasAdversary() {
        return cluster.byzantine.any() || cluster.plan.hostileClient;
    }

    private void watchView(int group, long before) {
        time.after(STEP_NANOS, null, Activity.CONTROL, () -> {
            SortedMap<Integer, Standing> members = standings(group);
            long newest =
                    members.values().stream().mapToLong(Standing::view).max().orElse(before);
            long allowed = LongStream.range(before, newest)
                    .filter(view -> !hadItsTurn(group, view) && !hasSlowPrimary(group, view))
                    .findFirst()
                    .orElse(Math.max(before, newest));
            members.forEach((node, standing) -> invariants(group).keepsView(node, standing.view(), allowed));
            watchView(group, allowed);
        });
    }

    private boolean hadItsTurn(int group, long view) {
        ReplicaMonitor any = cluster.correctNodes().get(0).monitor(group);
        return any.unplannedChangesBefore(view + 1) == any.unplannedChangesBefore(view);
    }

    /** PBFT replaces a primary that is much slower than its backups. A slow leader of Raft must stay. */
    private boolean hasSlowPrimary(int group, long view) {
        Configuration first = cluster.first();
        List<Integer> primaries = LeaderOrder.of(first.membership(), group, EpochStart.of(first));
        SimulatedNode primary = cluster.node(primaries.get((int) (view % primaries.size())));
        return ProtocolTraits.of(cluster.plan.protocol.name()).isByzantine()
                && primary.cpu().filter(MachineCpu::isSlow).isPresent();
    }

    /** The faults and what they left behind are over. Lets time pass under the load, and then ends the load. */
    public void afterFaults() {
        pass(2 * timeout);
        anyIsBehind();
        pass(3 * timeout);
        OpenLoad.Sample sample = commands.newSample();
        pass(2 * timeout);
        commands.newSample();
        boolean behind = anyIsBehind();
        for (int check = 1; behind && check < MOST_LAG_CHECKS; check++) {
            pass(5 * timeout);
            behind = anyIsBehind();
        }
        pass(OpenLoad.TIMEOUT_NANOS, () -> sample.ended == sample.submitted);
        commands.stop();
        // A Byzantine member may delay requests within the timeouts, and forward executed ones.
        if (!checks.broken() && !hasAdversary()) {
            judge(sample);
        }
        cluster.nodes.forEach(node -> node.cpu().ifPresent(MachineCpu::speedUp));
    }

    private void judge(OpenLoad.Sample sample) {
        invariants(SimulatedCluster.GROUP).loadIsServed(sample.served, sample.submitted, 5 * timeout);
        for (int group = 0; group < load.groups(); group++) {
            invariants(group).orderedOnce();
        }
    }

    private void pass(long nanos) {
        pass(nanos, () -> false);
    }

    private void pass(long nanos, BooleanSupplier done) {
        long until = time.now() + nanos;
        while (time.now() < until && !checks.broken() && !done.getAsBoolean()) {
            time.runUntil(time.now() + STEP_NANOS);
            Set<Integer> excused = cluster.nodes.stream()
                    .filter(SimulatedNode::hasLostState)
                    .map(node -> node.number)
                    .collect(Collectors.toSet());
            for (int group = 0; group < load.groups(); group++) {
                invariants(group).stand(standings(group), excused, time.now(), timeout);
            }
        }
    }

    private boolean anyIsBehind() {
        Set<Integer> saturated = saturated();
        boolean any = false;
        for (int group = 0; group < load.groups() && !checks.broken(); group++) {
            any |= invariants(group).lagsShrink(executed(group), saturated);
        }
        return any;
    }

    /** The members whose cores were idle for less than a tenth of the time since the last call. */
    private Set<Integer> saturated() {
        Set<Integer> found = new TreeSet<>();
        for (SimulatedNode node : cluster.nodes) {
            long idle = node.cpu().map(MachineCpu::idleNanos).orElse(time.now());
            if (10 * (idle - idleNanos.getOrDefault(node.number, 0L)) < time.now() - idleAt) {
                found.add(node.number);
            }
            idleNanos.put(node.number, idle);
        }
        idleAt = time.now();
        return found;
    }

    private SortedMap<Integer, Long> executed(int group) {
        SortedMap<Integer, Long> all = new TreeMap<>();
        for (SimulatedNode node : cluster.correctNodes()) {
            all.put(node.number, cluster.invariantsOf(group).execution.applied(node.number));
        }
        return all;
    }

    private SortedMap<Integer, Standing> standings(int group) {
        SortedMap<Integer, Standing> all = new TreeMap<>();
        for (SimulatedNode node : cluster.correctNodes()) {
            Protocol.Status status = node.monitor(group).status();
            if (status != null) {
                all.put(node.number, new Standing(status.term(), status.leader() != 0));
            }
        }
        return all;
    }

    private ProgressInvariants invariants(int group) {
        return cluster.invariantsOf(group).progress;
    }
}
