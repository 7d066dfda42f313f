package io.concordat.simulation.internal.cluster;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Follows the epochs as an operator does: it sets up the nodes that were added, and destroys the removed ones. */
public final class SimulatedEpochs {
    private static final long MILLI = 1_000_000;
    private static final long OWN_SEED = 0x65706F636873L;

    private final SimulatedCluster cluster;
    private final RandomSource random;
    /**
     * The histories of group 0, by their newest epoch. An epoch that correct nodes have learned together with a later
     * one is missing.
     */
    private final TreeMap<Long, EpochHistory> histories = new TreeMap<>();
    /** The newest epoch that has settled at each node. */
    private final TreeMap<Integer, Long> settledAt = new TreeMap<>();

    private final List<Consumer<Configuration>> listeners = new ArrayList<>();
    private long inForce;
    private int lastJoined;
    private long lastWithTwoVoters;

    SimulatedEpochs(SimulatedCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new SeededRandom(seed ^ OWN_SEED);
        this.lastJoined = cluster.plan.nodes;
        histories.put(
                0L, new EpochHistory(cluster.context.cluster(), cluster.first().roster()));
    }

    /** What group 0 has decided last. It may have no certificate yet. */
    public Configuration newest() {
        return cluster.decisions.newest();
    }

    /** An administrator asks for {@code next}. */
    public Configuration proposed(Configuration next) {
        if (next.roster().voters().size() <= 2) {
            lastWithTwoVoters = Math.max(lastWithTwoVoters, next.epoch());
        }
        return next;
    }

    /** Whether a change may still take effect after which the cluster survives no state loss. */
    public boolean mayShrinkToTwo() {
        return lastWithTwoVoters > newest().epoch();
    }

    /** The newest one that a correct node has learned. */
    public EpochHistory history() {
        return histories.lastEntry().getValue();
    }

    /** The newest epoch that needs no member of an earlier one. */
    public long inForce() {
        return inForce;
    }

    /** {@code listener} runs for each epoch that comes into force, after the removed nodes were destroyed. */
    public void onInForce(Consumer<Configuration> listener) {
        listeners.add(listener);
    }

    /** The history that a client which starts now has in its files: any one with which it can find the cluster. */
    EpochHistory ofClient() {
        List<EpochHistory> usable =
                histories.values().stream().filter(this::leadsToCluster).toList();
        return usable.size() < 2 ? history() : usable.get(random.below(usable.size()));
    }

    /** Whether it names a correct node that is still a member. */
    public boolean leadsToCluster(EpochHistory known) {
        Roster present = cluster.decisions.configuration(inForce).roster();
        return known.roster().voters().stream()
                .map(ClusterMember::node)
                .anyMatch(node -> present.member(node).isPresent() && !cluster.byzantine.contains(node));
    }

    void learned(SimulatedNode node, EpochHistory history) {
        cluster.handshakes.changed(node);
        if (cluster.byzantine.contains(node.number)) {
            return;
        }
        cluster.certificates.holds(node.number, SimulatedWorld.GROUP, history.whole());
        histories.putIfAbsent(history.epoch(), history);
        for (ClusterMember member : history.roster().members()) {
            if (member.node() > lastJoined) {
                lastJoined = member.node();
                long delay = random.between(1, random.chance(0.7) ? 100 : 3_000) * MILLI;
                cluster.time.after(delay, null, Activity.CONTROL, () -> join(member.node(), history));
            }
        }
    }

    private void join(int number, EpochHistory history) {
        if (newest().roster().member(number).isEmpty()) {
            return;
        }
        cluster.byzantine.joins(number, newest().roster());
        SimulatedNode node = new SimulatedNode(number, cluster, cluster.clocks, history);
        cluster.nodes.add(node);
        cluster.tracer.line(number, "join", "epoch=" + history.epoch());
        // An empty disk is a state loss, and Byzantine replicas have used up that budget.
        if (cluster.byzantine.any() || random.chance(0.7)) {
            node.format();
        } else {
            node.lostState();
        }
        node.start();
    }

    /** The command returns when a quorum of the new voters says so. Byzantine ones say so at once. */
    void settled(SimulatedNode node, long epoch) {
        cluster.handshakes.changed(node);
        if (cluster.byzantine.contains(node.number)) {
            return;
        }
        cluster.tracer.line(node.number, "settled", "epoch=" + epoch);
        settledAt.merge(node.number, epoch, Math::max);
        Configuration configuration = cluster.decisions.configuration(epoch);
        long voters = configuration.roster().voters().stream()
                .map(ClusterMember::node)
                .filter(voter -> settledAt.getOrDefault(voter, 0L) >= epoch || cluster.byzantine.contains(voter))
                .count();
        if (voters >= configuration.roster().quorum()) {
            returned(configuration);
        }
    }

    /** The administrator's command has returned, or could return now. */
    public void returned(Configuration configuration) {
        if (configuration.epoch() > inForce) {
            inForce = configuration.epoch();
            cluster.time.after(0, null, Activity.CONTROL, () -> comesIntoForce(configuration));
        }
    }

    private void comesIntoForce(Configuration configuration) {
        for (SimulatedNode node : List.copyOf(cluster.nodes)) {
            if (node.number <= configuration.lastNode()
                    && configuration.roster().member(node.number).isEmpty()) {
                // A forgotten node must do no harm either.
                long delay = random.chance(0.8) ? 0 : random.between(100, 5_000) * MILLI;
                cluster.time.after(delay, null, Activity.CONTROL, () -> destroy(node));
            }
        }
        List.copyOf(listeners).forEach(listener -> listener.accept(configuration));
    }

    private void destroy(SimulatedNode node) {
        if (cluster.nodes.remove(node)) {
            node.destroy(random.chance(0.5));
            cluster.tally.countInHandovers("destroyed-nodes", 1);
        }
    }
}
