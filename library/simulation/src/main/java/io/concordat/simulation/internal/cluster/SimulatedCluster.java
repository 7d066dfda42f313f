package io.concordat.simulation.internal.cluster;

import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.network.SimulatedNetwork.NetworkObserver;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.simulation.internal.world.SimulatedWorld;
import io.concordat.simulation.internal.world.WallClocks;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Everything that one seed consists of: its world, and the nodes that come and go in it. */
public final class SimulatedCluster extends SimulatedWorld implements NetworkObserver {
    public final WallClocks clocks = new WallClocks(this);
    final Handshakes handshakes = new Handshakes(this);
    public final SimulatedEpochs epochs;

    /** The machines that exist now: members, and removed ones that are not destroyed yet. */
    public final List<SimulatedNode> nodes = new ArrayList<>();

    private BiConsumer<SimulatedNode, HandoverStep> stepListener = (node, step) -> {};

    private final List<BiConsumer<SimulatedNode, HandoverStep>> stepWatchers = new ArrayList<>();

    public SimulatedCluster(SimulationPlan plan, long seed) {
        super(plan, seed);
        network.observe(this);
        network.admit(handshakes);
        this.epochs = new SimulatedEpochs(this, seed);
        for (int node = 1; node <= plan.nodes; node++) {
            nodes.add(new SimulatedNode(node, this, clocks, epochs.history()));
        }
    }

    public List<Incarnation> incarnations() {
        return nodes.stream().map(SimulatedNode::incarnation).toList();
    }

    /** {@code number} must exist. */
    public SimulatedNode node(int number) {
        return find(number).orElseThrow();
    }

    public Optional<SimulatedNode> find(int number) {
        for (SimulatedNode node : nodes) {
            if (node.number == number) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    /** The production client for a new process. Its files have one of the epochs so far. */
    public ClientCore newClient(Incarnation process, Signer key, int group, RandomSource chance) {
        NodeClock clock = new NodeClock(time, chance.nextLong() >>> 4);
        return newClient(
                network.dialer(process.process(), process, key.publicKey()),
                key,
                group,
                new SimulatedRuntime(time, process, clock, chance.split()),
                task -> time.after(1_000, process, Activity.WORKLOAD, task));
    }

    public ClientCore newClient(ClientDialer dialer, Signer key, int group, HostRuntime runtime, Executor callbacks) {
        KnownEpochs known = new KnownEpochs(
                epochs.ofClient(),
                plan.signatures.verifier(),
                configuration -> Configurations.limits(configuration, limits));
        return new ClientCore(
                new ClientSetup(
                        context.cluster(),
                        group,
                        IntStream.rangeClosed(1, plan.nodes).boxed().toList(),
                        key.publicKey(),
                        key,
                        dialer,
                        runtime,
                        callbacks,
                        limits,
                        ClientSetup.Timeouts.DEFAULTS,
                        plan.protocol.replies()),
                known);
    }

    /** The correct members of the newest epoch that have joined. */
    public List<SimulatedNode> correctNodes() {
        Roster roster = epochs.newest().roster();
        return nodes.stream()
                .filter(n ->
                        !byzantine.contains(n.number) && roster.member(n.number).isPresent())
                .toList();
    }

    public void onHandoverStep(BiConsumer<SimulatedNode, HandoverStep> listener) {
        stepListener = listener;
    }

    /** Unlike {@link #onHandoverStep}, it replaces no other listener. */
    public void watchHandoverSteps(BiConsumer<SimulatedNode, HandoverStep> watcher) {
        stepWatchers.add(watcher);
    }

    @Override
    public void reached(int node, HandoverStep step) {
        find(node).ifPresent(found -> stepWatchers.forEach(watcher -> watcher.accept(found, step)));
        find(node).ifPresent(found -> stepListener.accept(found, step));
    }

    @Override
    public void sent(int from, int to, Frame frame) {
        time.fold(frame.length() * 64L + to);
        if (frame.kind() == Frame.Kind.PEER && frame.group() >= 0 && frame.group() < possibleGroups()) {
            node(from).monitor(frame.group()).messages.sent(to, frame);
        }
    }

    @Override
    public void learned(int node, EpochHistory history) {
        epochs.learned(node(node), history);
    }

    @Override
    public void settled(int node, long epoch) {
        epochs.settled(node(node), epoch);
    }
}
