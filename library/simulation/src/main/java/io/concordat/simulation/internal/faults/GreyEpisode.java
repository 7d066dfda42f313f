package io.concordat.simulation.internal.faults;

import static io.concordat.simulation.internal.faults.FaultContext.MILLI;

import io.concordat.api.Condition;
import io.concordat.api.Outcome;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.LeaderOrder;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.internal.FaultModel;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Protocol.Role;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.invariants.Checks;
import io.concordat.simulation.internal.invariants.ClientInvariants;
import io.concordat.simulation.internal.invariants.HealthInvariants;
import io.concordat.simulation.internal.plan.GreyFault;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * Half breaks one host of a healthy cluster under a light, steady load, and tells {@link HealthInvariants} what
 * happens. It comes before the other faults of a seed, because among them no bound on progress would hold. Its
 * first sample ends before the kernel gives up a connection, which would hide that a member noticed nothing by itself.
 */
public final class GreyEpisode {
    private static final long STEP_MILLIS = 100;
    private static final long LONGEST_START_MILLIS = 10_000;
    /** The time that a group has to get around the broken host. */
    private static final long SETTLING_MILLIS = 6_000;

    private static final long SAMPLE_MILLIS = 2_000;
    private static final long TIMEOUT_MILLIS = 1_500;
    /** A member is behind after 3 s, and may just have set itself a goal when it stopped. */
    private static final long LAG_MILLIS = 5_000;

    private static final int MTU = 1_450;
    private static final long SYNC_MILLIS = 300;
    private static final long UPLINK_BYTES_PER_SECOND = 500_000;

    private final SimulatedCluster cluster;
    private final List<SimulatedClient> clients;
    private final Checks checks;

    private static final class Sample {
        long sent;
        long executed;
        long prompt;
    }

    public GreyEpisode(SimulatedCluster cluster, List<SimulatedClient> clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.checks = cluster.invariants.checks;
    }

    /** Whether one member may fail, and nothing else in this seed stretches the usual times. */
    boolean possible() {
        SimulationPlan plan = cluster.plan;
        ProtocolTraits traits = ProtocolTraits.of(plan.protocol.name());
        return traits.isBuiltIn()
                && FaultModel.of(traits.isByzantine()).tolerated(plan.nodes) > 0
                && !cluster.byzantine.any()
                && !plan.hostileClient
                && plan.load == null
                && plan.delayNanos + plan.bytesPerSecond + plan.lateNanos + plan.commandNanos == 0
                && plan.settings.values().keySet().stream().noneMatch(key -> key.matches(".*(timeout|beat-interval)"))
                && cluster.nodes.stream().noneMatch(SimulatedNode::differs);
    }

    /** Lets time pass until all members are ready; returns whether they are. */
    boolean awaitReadiness() {
        for (long passed = 0; passed < LONGEST_START_MILLIS && !checks.broken(); passed += STEP_MILLIS) {
            if (cluster.nodes.stream().allMatch(node -> node.host()
                    .filter(host -> host.conditions().stream().allMatch(Condition::isWarning))
                    .isPresent())) {
                return true;
            }
            pass(STEP_MILLIS);
        }
        return false;
    }

    /** Lets time pass until the fault is over. */
    public void run(GreyFault kind, SimulatedNode node) {
        // PBFT has no rule that replaces a primary for being slow, and such a primary may not carry the load.
        boolean setsThePace = node.monitor.role() == Role.PRIMARY && kind == GreyFault.WORN_DISK;
        HealthInvariants invariants = new HealthInvariants(checks, kind.word() + " of node " + node.number);
        clients.forEach(client -> client.rest(true));
        switch (kind) {
            case WRONG_MTU -> cluster.network.loseFramesAbove(node.number, MTU);
            case WORN_DISK -> node.disk.faults().delayNanos = SYNC_MILLIS * MILLI;
            case THIN_UPLINK -> cluster.network.limitUplink(node.number, UPLINK_BYTES_PER_SECOND);
            case SILENT_HOST -> cluster.network.silence(node.number);
        }
        Sample sample = new Sample();
        boolean hadTurn = false;
        List<Long> executed = new ArrayList<>();
        for (long at = 0; at < SETTLING_MILLIS + SAMPLE_MILLIS && !checks.broken(); at += STEP_MILLIS) {
            executed.add(newestExecuted());
            if (at >= LAG_MILLIS) {
                long due = executed.get((int) ((at - LAG_MILLIS) / STEP_MILLIS));
                cluster.nodes.forEach(each -> each.host()
                        .ifPresent(host ->
                                invariants.reportsItsLag(host.metrics(SimulatedCluster.GROUP), due, LAG_MILLIS)));
            }
            write(at < SETTLING_MILLIS ? new Sample() : sample);
            pass(STEP_MILLIS);
            hadTurn |= at >= SETTLING_MILLIS && hasTurn(node);
        }
        pass(TIMEOUT_MILLIS);
        if (!checks.broken() && setsThePace) {
            invariants.goesOn(executed.get((int) (SETTLING_MILLIS / STEP_MILLIS)), newestExecuted(), SETTLING_MILLIS);
        } else if (!checks.broken() && hadTurn && !HealthInvariants.isEnough(sample.sent, sample.executed)) {
            servesAfterTurn(node, invariants);
        } else if (!checks.broken()) {
            invariants.quorumServes(sample.sent, sample.executed, SETTLING_MILLIS);
            if (!hadTurn) {
                invariants.quorumSetsThePace(sample.sent, sample.prompt, SYNC_MILLIS / 2);
            }
        }
        GreyFaults.heal(cluster, kind, node);
        clients.forEach(client -> client.rest(false));
    }

    /**
     * The broken host may waste its turn, but the group must serve again afterwards. By then, a connection that the
     * kernel gave up may have helped.
     */
    private void servesAfterTurn(SimulatedNode broken, HealthInvariants invariants) {
        long at = SETTLING_MILLIS + SAMPLE_MILLIS + TIMEOUT_MILLIS;
        for (; hasTurn(broken) && at < 2 * SETTLING_MILLIS; at += STEP_MILLIS) {
            write(new Sample());
            pass(STEP_MILLIS);
        }
        Sample sample = new Sample();
        for (long passed = 0; passed < SAMPLE_MILLIS; passed += STEP_MILLIS) {
            write(sample);
            pass(STEP_MILLIS);
        }
        pass(TIMEOUT_MILLIS);
        invariants.quorumServes(sample.sent, sample.executed, at);
    }

    /**
     * Under rotation the broken host becomes the primary too, and sets the pace during its turn. The others' views
     * decide, because the broken host may not learn of its turn.
     */
    private boolean hasTurn(SimulatedNode broken) {
        Configuration first = cluster.first();
        if (!ProtocolTraits.of(cluster.plan.protocol.name()).isByzantine()
                || Rotation.intervalNanos(first.settings()) == Long.MAX_VALUE) {
            return false;
        }
        List<Integer> primaries = LeaderOrder.of(first.membership(), SimulatedCluster.GROUP, EpochStart.of(first));
        return cluster.nodes.stream()
                .filter(node -> node.number != broken.number)
                .anyMatch(node -> primaries.get((int) (node.monitor.term() % primaries.size())) == broken.number);
    }

    private long newestExecuted() {
        return cluster.nodes.stream()
                .mapToLong(node -> cluster.invariants.execution.applied(node.number))
                .max()
                .orElse(0);
    }

    /** Each command is too large for the MTU. One that is also too large for the seed's limits does not count. */
    private void write(Sample sample) {
        long sentAt = cluster.time.now();
        sample.sent++;
        clients.get(clients.size() - 1).write(MTU, TIMEOUT_MILLIS * MILLI, outcome -> {
            if (ClientInvariants.executed(outcome)) {
                sample.executed++;
                sample.prompt += cluster.time.now() - sentAt <= SYNC_MILLIS / 2 * MILLI ? 1 : 0;
            } else if (outcome instanceof Outcome.Refused refused
                    && refused.code().equals(ErrorCode.MALFORMED.name())) {
                sample.sent--;
            }
        });
    }

    private void pass(long millis) {
        cluster.time.runUntil(cluster.time.now() + millis * MILLI);
    }
}
