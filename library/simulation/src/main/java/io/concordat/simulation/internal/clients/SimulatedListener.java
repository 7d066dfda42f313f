package io.concordat.simulation.internal.clients;

import io.concordat.api.Changes;
import io.concordat.api.Subscription;
import io.concordat.client.ClientException;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.simulation.internal.byzantine.FalseChanges;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.monitor.ObservedChanges;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Follows the changes of a group on a client machine. It stores its last index, which outlasts crashes. */
final class SimulatedListener implements Changes.Listener {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final SimulatedCluster cluster;
    private final int machine;
    private final Invariants invariants;
    private long last;
    private int source;
    private Runnable reconsider = () -> {};

    SimulatedListener(SimulatedCluster cluster, int machine, Invariants invariants) {
        this.cluster = cluster;
        this.machine = machine;
        this.invariants = invariants;
        cluster.epochs.onInForce(configuration -> reconsider.run());
    }

    long last() {
        return last;
    }

    /**
     * Members whose files differ may refuse the client. It then listens again, as a program would. In every other
     * epoch, it begins at a learner if there is one.
     */
    void start(ClientCore client, Incarnation process) {
        List<Integer> learners = SimulatedClient.correctLearners(cluster, client);
        source = learners.isEmpty() || client.epoch() % 2 == 0 ? 0 : learners.get(0);
        Subscription subscription = new ClientGroup("simulated", client, SECOND, SECOND)
                .readingAt(source)
                .listen(last, this);
        reconsider = () -> cluster.time.after(SECOND.toNanos() / 5, process, Activity.WORKLOAD, () -> {
            if (source == 0
                    && client.epoch() % 2 == 1
                    && !SimulatedClient.correctLearners(cluster, client).isEmpty()) {
                subscription.close();
            }
        });
        CompletableFuture<Void> unused = subscription.ended().whenComplete((nothing, failure) -> {
            if (failure != null
                    && failure.getCause() instanceof ClientException refusal
                    && refusal.code() == FalseChanges.REFUSAL) {
                invariants.checks.violated("changes-arrive", "a liar has ended a subscription: " + refusal);
            }
            cluster.time.after(SECOND.toNanos(), process, Activity.WORKLOAD, () -> start(client, process));
        });
    }

    @Override
    public void applied(Changes batch) {
        trace("changes", batch.index());
        invariants.feed.delivered(
                last, batch.index(), ObservedChanges.commandsOf(batch.changes(), cluster.services), source);
        last = batch.index();
    }

    /** No command is missing, so a check must not count it as a gap. */
    @Override
    public void changedWithoutCommand(long index) {}

    @Override
    public void gap(long index) {
        trace("gap", index);
        invariants.feed.gap(last, index, cluster.byzantine.any() && source == 0);
        last = index;
    }

    private void trace(String what, long index) {
        if (cluster.tracer.on()) {
            cluster.tracer.line(machine, what, "up to " + index);
        }
    }
}
