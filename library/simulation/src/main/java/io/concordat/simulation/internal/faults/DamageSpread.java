package io.concordat.simulation.internal.faults;

import io.concordat.api.Condition;
import io.concordat.change.Configuration;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.monitor.ReplicaMonitor;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.Set;
import java.util.TreeSet;

/**
 * Follows one damage until it is gone, or a second member has it. That member must have been running while the first
 * one had no reason to withhold its state, which is the limit that the manual states.
 */
public final class DamageSpread {
    private static final long INTERVAL_NANOS = 1_000_000;
    /** Less than a new replica waits for a comparison, even on a fast clock. */
    private static final long UNCOMPARED_NANOS = 2_000_000_000L;

    private final SimulatedCluster cluster;
    private final SimulatedNode origin;
    private final ReplicaMonitor replica;
    private final long damage;
    private final Set<Integer> exposed = new TreeSet<>();

    private DamageSpread(SimulatedCluster cluster, SimulatedNode origin, int group, long damage) {
        this.cluster = cluster;
        this.origin = origin;
        this.replica = origin.monitor(group);
        this.damage = damage;
    }

    /** {@code damage} has just been inflicted on {@code origin}, and on no other member. */
    public static void watch(SimulatedCluster cluster, SimulatedNode origin, int group, long damage) {
        new DamageSpread(cluster, origin, group, damage).look();
    }

    private void look() {
        boolean present = replica.damage.present() == damage;
        if (!present && !replica.damage.pending()) {
            return;
        }
        boolean mayShare = present && origin.up() && !mustWithhold();
        for (SimulatedNode node : cluster.nodes) {
            if (mayShare && node.up()) {
                exposed.add(node.number);
            }
            if (node.number != origin.number
                    && node.monitor(replica.group()).damage.present() == damage) {
                replica.invariants().states.copiesDamage(node.number, origin.number, exposed.contains(node.number));
                return;
            }
        }
        cluster.time.after(INTERVAL_NANOS, null, Activity.CONTROL, this::look);
    }

    private boolean mustWithhold() {
        Configuration newest = cluster.epochs.newest();
        return replica.intact()
                && origin.votes()
                && newest.roster().voters().size() > 1
                && (replica.ageNanos() < UNCOMPARED_NANOS
                        || newest.group(replica.group())
                                .filter(group -> reportsDifference(group.name()))
                                .isPresent());
    }

    private boolean reportsDifference(String group) {
        return origin.host().orElseThrow().conditions().stream()
                .anyMatch(each -> each.group().equals(group) && each.code().equals(Condition.STATES_DIFFER));
    }
}
