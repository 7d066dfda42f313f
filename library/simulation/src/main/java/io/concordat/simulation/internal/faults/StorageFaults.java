package io.concordat.simulation.internal.faults;

import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.disk.DiskFaults;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.machines.SimulatedKeyedStore;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.time.Incarnation;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Faults of disks. Those that make a replica lose state need the budget of {@link FaultContext#mayLoseState}. */
final class StorageFaults {
    private static final long MILLI = FaultContext.MILLI;

    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final TreeMap<Integer, Backup> backups = new TreeMap<>();

    private record Backup(int incarnation, int upgrades, SimulatedDisk.Image image) {}

    StorageFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster;
        this.random = context.random;
    }

    /** Whether the fault was possible. */
    boolean inject(FaultKind kind) {
        SimulatedNode node = context.chooseNode();
        if (!node.up()) {
            return false;
        }
        return switch (kind) {
            case BIT_FLIP -> {
                int where = random.below(4);
                yield context.mayLoseState(node) && flipBit(kind, node, where);
            }
            case BIT_FLIP_LIVE -> context.mayLoseState(node) && flipBitOfRunning(kind, node);
            case TORN_TAIL ->
                node.disk.settled()
                        && context.mayLoseState(node)
                        && damage(kind, node, 2_000, () -> node.disk.tearTail(1 + random.below(8)));
            case WIPE -> context.mayLoseState(node) && wipe(kind, node);
            case ROLLBACK -> !node.undetectedRollback() && rollBack(kind, node);
            default -> {
                context.count(kind, node);
                disturb(kind, node, node.disk.faults());
                yield true;
            }
        };
    }

    private void disturb(FaultKind kind, SimulatedNode node, DiskFaults faults) {
        switch (kind) {
            case SLOW_DISK -> {
                faults.slowness = random.between(5, 200);
                context.later(500, 5_000, () -> faults.slowness = 1);
            }
            case STALLED_DISK -> faults.stallUntil(cluster.time.now() + random.between(200, 6_000) * MILLI);
            case FULL_DISK -> {
                node.expectFailure();
                faults.full = true;
                context.later(500, 3_000, () -> faults.full = false);
            }
            case LOW_DISK -> {
                SimulatedKeyedStore store = node.storeOnDisk().orElse(null);
                Consumer<Boolean> low = store != null && random.chance(0.5) ? store::runLow : on -> faults.low = on;
                low.accept(true);
                context.later(500, 8_000, () -> low.accept(false));
            }
            case FAILED_SYNC -> {
                node.expectFailure();
                SimulatedKeyedStore store = node.keyedStore().orElse(null);
                if (store != null && random.chance(0.5)) {
                    store.failWrites(true);
                    context.later(500, 2_000, () -> store.failWrites(false));
                } else {
                    faults.failNextSync = true;
                }
            }
            default -> throw new IllegalArgumentException(kind + " is not a fault of a disk");
        }
    }

    /** In the last record of the log, in its middle, or in a slot. */
    private boolean flipBit(FaultKind kind, SimulatedNode node, int where) {
        if (where == 1) {
            context.later(600, 2_500, () -> replaceIfCorrupt(node));
            return damage(kind, node, 500, node.disk::corrupt);
        }
        boolean tail = where == 0 && node.disk.settled();
        return damage(kind, node, 2_000, () -> {
            if (tail) {
                node.disk.corruptTail();
            } else {
                int slot = random.below(2);
                node.disk.corruptSlot(cluster.changes.any() ? random.below(2) : SimulatedCluster.GROUP, slot);
            }
        });
    }

    private boolean damage(FaultKind kind, SimulatedNode node, long latestRestartMillis, Runnable damage) {
        context.count(kind, node);
        node.crash();
        node.damage(damage);
        context.restart(node, 10, latestRestartMillis);
        return true;
    }

    /** The fault has no effect until something is read: for a follower that lags, or at the next start. */
    private boolean flipBitOfRunning(FaultKind kind, SimulatedNode node) {
        context.count(kind, node);
        node.expectFailure();
        node.disk.corrupt();
        context.later(600, 4_000, () -> replaceIfCorrupt(node));
        return true;
    }

    /**
     * A backup of one incarnation replaces the disk of a later one. The cluster detects this for certain only when
     * every other member has met a later incarnation. Rollbacks that only the leader could detect are outside the
     * budget.
     */
    private boolean rollBack(FaultKind kind, SimulatedNode node) {
        if (random.chance(0.5)) {
            restoreCopy(kind, node);
            return true;
        }
        Backup backup = backups.get(node.number);
        if (backup == null || backup.upgrades() != cluster.upgrades()) {
            backup = new Backup(node.incarnation().number(), cluster.upgrades(), node.disk.image());
            backups.put(node.number, backup);
            node.crash();
            context.restart(node, 10, 500);
        }
        restoreBackup(kind, node, backup, 12);
        return true;
    }

    /**
     * The files of a running node are copied and restored before its next start. No peer can detect this: the node must
     * do so itself.
     */
    private void restoreCopy(FaultKind kind, SimulatedNode node) {
        Incarnation incarnation = node.incarnation();
        int upgrades = cluster.upgrades();
        SimulatedDisk.Image copy = node.disk.image();
        context.later(300, 1_500, () -> {
            if (node.incarnation() == incarnation
                    && upgrades == cluster.upgrades()
                    && node.up()
                    && context.mayLoseState(node)) {
                context.count(kind, node);
                restore(node, copy, true);
            }
        });
    }

    private void restoreBackup(FaultKind kind, SimulatedNode node, Backup backup, int attempts) {
        List<Incarnation> before = cluster.incarnations();
        boolean met = metByAll(node, backup.incarnation());
        context.later(700, 1_500, () -> {
            if (backups.get(node.number) != backup || backup.upgrades() != cluster.upgrades()) {
                return;
            }
            if (met
                    && before.equals(cluster.incarnations())
                    && metByAll(node, backup.incarnation())
                    && context.mayLoseState(node)) {
                context.count(kind, node);
                backups.remove(node.number);
                restore(node, backup.image(), false);
                node.rolledBack();
            } else if (attempts > 0) {
                restoreBackup(kind, node, backup, attempts - 1);
            }
        });
    }

    void restore(SimulatedNode node, SimulatedDisk.Image image, boolean byFile) {
        node.crash();
        node.disk.restore(image, byFile);
        // The refusal tells the operator to wipe the node.
        node.olderThanItsStore(() -> replace(node));
        stateLost(node);
    }

    private void stateLost(SimulatedNode node) {
        node.lostState();
        context.restart(node, 10, 1_000);
    }

    /** Whether all others are connected to a later incarnation, and their disks record it at once. */
    boolean metByAll(SimulatedNode node, int incarnation) {
        return node.incarnation().number() > incarnation
                && cluster.nodes.stream()
                        .allMatch(other -> other.up()
                                && (other == node
                                        || (other.disk.faults().prompt(cluster.time.now())
                                                && cluster.network.connected(other.number, node.number))));
    }

    private boolean wipe(FaultKind kind, SimulatedNode node) {
        context.count(kind, node);
        replace(node);
        return true;
    }

    /** The disk may have been repaired meanwhile; then a second state loss is not in the budget. */
    private void replaceIfCorrupt(SimulatedNode node) {
        if (node.disk.isCorrupt()) {
            replace(node);
        }
    }

    /** An operator puts a new disk into the machine. */
    void replace(SimulatedNode node) {
        node.crash();
        node.disk.wipe();
        if (cluster.changes.any() && random.chance(0.5)) {
            node.files.forgetEpochs();
        }
        // Backups of other nodes name incarnations that the new disk has not recorded: a restore would cost two
        // replicas their state at once.
        backups.clear();
        stateLost(node);
    }
}
