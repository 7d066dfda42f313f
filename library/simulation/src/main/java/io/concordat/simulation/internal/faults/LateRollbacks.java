package io.concordat.simulation.internal.faults;

import io.concordat.change.internal.EpochHistory;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.time.Incarnation;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Aims the proof of a rollback at the write that enters an epoch, when no replica runs that could take it. A node gets
 * back the disk that it had when it signed a handover, and meets no peer until it has begun that write again.
 */
final class LateRollbacks {
    private static final long MILLI = FaultContext.MILLI;
    private static final int ATTEMPTS = 6;

    /** Longer than the pause before a node dials again. */
    private static final long STALL_NANOS = 400 * MILLI;

    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final StorageFaults storage;
    private @Nullable SimulatedNode victim;
    private boolean isolated;

    /** {@code history} is what the files of the node said after the handover. */
    private record Copy(int incarnation, SimulatedDisk.Image image, EpochHistory history) {}

    LateRollbacks(FaultContext context, StorageFaults storage) {
        this.context = context;
        this.cluster = context.cluster;
        this.storage = storage;
    }

    /** As one fault, which waits for a handover. */
    void begin() {
        Consumer<Runnable> asThisFault = context.steps();
        context.begun(FaultKind.ROLLBACK);
        cluster.watchHandoverSteps((node, step) -> asThisFault.accept(() -> reached(node, step)));
    }

    private void reached(SimulatedNode node, HandoverStep step) {
        if (context.over()) {
            return;
        }
        if (step == HandoverStep.COLLECTING && victim == null && !cluster.byzantine.any()) {
            victim = node;
            context.later(0, 0, () -> copy(node));
        } else if (step == HandoverStep.SWITCHING && isolated && node.equals(victim)) {
            node.disk.faults().stallUntil(cluster.time.now() + STALL_NANOS);
            isolate(node, false);
        }
    }

    private void copy(SimulatedNode node) {
        int incarnation = node.incarnation().number();
        long epoch = node.monitor.image().epoch();
        SimulatedDisk.Image image = node.disk.image();
        context.later(20, 60, () -> {
            EpochHistory history = node.files.history();
            if (history.epoch() != epoch + 1 || !cluster.nodes.contains(node)) {
                victim = null;
                return;
            }
            node.crash();
            context.restart(node, 10, 50);
            context.later(300, 400, () -> restore(node, new Copy(incarnation, image, history), ATTEMPTS));
        });
    }

    /** Within the budget of the other rollbacks: all peers have stored a later start. */
    private void restore(SimulatedNode node, Copy copy, int attempts) {
        List<Incarnation> before = cluster.incarnations();
        boolean met = storage.metByAll(node, copy.incarnation());
        context.later(700, 800, () -> {
            if (!cluster.nodes.contains(node) || attempts == 0) {
                victim = null;
            } else if (met
                    && before.equals(cluster.incarnations())
                    && storage.metByAll(node, copy.incarnation())
                    && FaultContext.whole(node, cluster.time.now())
                    && context.mayLoseState(node)) {
                rollBack(node, copy);
            } else {
                restore(node, copy, attempts - 1);
            }
        });
    }

    private void rollBack(SimulatedNode node, Copy copy) {
        context.count(FaultKind.ROLLBACK, node);
        storage.restore(node, copy.image(), false);
        node.rolledBack();
        node.files.forgetEpochs();
        node.files.learned(copy.history());
        isolate(node, true);
        context.later(1_300, 1_400, () -> isolate(node, false));
    }

    private void isolate(SimulatedNode node, boolean cut) {
        if (isolated != cut) {
            isolated = cut;
            for (int other = 1; other <= cluster.machines.nodes(); other++) {
                cluster.network.link(node.number, other).faults().cut = cut;
            }
        }
    }
}
