package io.concordat.simulation.internal.faults;

import io.concordat.api.Condition;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.monitor.StateDamage;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes one member differ from the others, in seeds with changes. It may have other files in epoch 0, which counts as
 * the fault {@code upgrade}. Or its state is damaged while it runs, which counts as {@code bit-flip-live}.
 */
public final class DifferingMembers {
    public static final String MISSED_EDITS = "missed-edits";
    public static final String DAMAGED_STATES = "damaged-states";
    public static final String SURPLUS_KEYS = "surplus-keys";

    private static final long MILLI = 1_000_000;

    /** Within this time a difference is found. After it an operator helps members that cannot decide who is right. */
    private static final long PATIENCE = 15_000 * MILLI;

    private static final long STOPPED = 10_000 * MILLI;
    private static final long BOUND = 60_000 * MILLI;

    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final ChangeFaults changes;
    private final RandomSource schedule;
    private long damages;

    DifferingMembers(FaultContext context, ChangeFaults changes) {
        this.context = context;
        this.cluster = context.cluster;
        this.changes = changes;
        this.schedule = context.random.split();
    }

    /** Before the nodes start, one of them may get other files. */
    public void install() {
        if (cluster.plan.faults.contains(FaultKind.UPGRADE) && schedule.chance(0.2)) {
            context.next(schedule.split(), () -> chooseStraggler().ifPresent(node -> {
                context.count(FaultKind.UPGRADE, node);
                missesEdit(node, cluster.edited());
            }));
        }
    }

    /** A member without which the others are a quorum. */
    Optional<SimulatedNode> chooseStraggler() {
        Roster roster = cluster.first().roster();
        return cluster.byzantine.any() || roster.quorum() == roster.voters().size()
                ? Optional.empty()
                : Optional.of(cluster.nodes.get(context.random.below(cluster.nodes.size())));
    }

    void missesEdit(SimulatedNode node, Configuration files) {
        node.files.keep(files);
        cluster.tally.countInHandovers(MISSED_EDITS, 1);
        awayForFirstChange(node);
    }

    /** An administrator refuses the first change while it can see a node with other files. */
    private void awayForFirstChange(SimulatedNode node) {
        context.later(10, 600, () -> {
            if (node.missedEdit() && cluster.epochs.newest().epoch() == 0) {
                node.crash();
                awayForFirstChange(node);
            } else {
                node.start();
            }
        });
    }

    void begin() {
        if (cluster.plan.faults.contains(FaultKind.BIT_FLIP_LIVE) && schedule.chance(0.4)) {
            damageLater();
        }
    }

    private void damageLater() {
        cluster.time.after(schedule.between(50, 600) * MILLI, null, Activity.FAULT, () -> {
            if (!context.over()) {
                context.next(schedule.split(), this::damageAny);
                damageLater();
            }
        });
    }

    /** Half of an even number of Raft's voters could get the damage before it is found. Then no quorum is equal. */
    private void damageAny() {
        SimulatedNode node = context.chooseNode();
        Configuration newest = cluster.epochs.newest();
        if (damages < 3
                && (newest.roster().byzantine() || newest.roster().voters().size() % 2 == 1)
                && !cluster.byzantine.any()
                && !cluster.upgrading()
                && changes.idle()
                && FaultContext.whole(node, cluster.time.now())
                && context.mayLoseState(node)) {
            context.count(FaultKind.BIT_FLIP_LIVE, node);
            damage(
                    node,
                    cluster.changes.idleGroups()
                            ? 0
                            : newest.groups()
                                    .get(context.random.below(newest.groups().size()))
                                    .id());
        }
    }

    void damage(SimulatedNode node, int group) {
        StateDamage damage = node.monitor(group).damage;
        // Near a limit of the state, more keys would change results.
        boolean roomy = GroupLimits.usual(cluster.epochs.newest().settings()).equals(GroupLimits.usual(Settings.NONE));
        if (roomy && context.random.chance(0.5)) {
            damage.inflictPassing(++damages, damage::outvoted);
            cluster.tally.countInHandovers(SURPLUS_KEYS, 1);
        } else {
            damage.inflict(++damages);
        }
        cluster.tally.countInHandovers(DAMAGED_STATES, 1);
        DamageSpread.watch(cluster, node, group, damages);
        if (context.random.chance(0.3)) {
            // The damage then strikes while the log is executed again, as changed code does.
            node.crash();
            node.start();
        }
    }

    /** After the faults: the first change lets in a member with other files, and all states become equal. */
    public void heal() {
        List<SimulatedNode> stragglers =
                cluster.nodes.stream().filter(SimulatedNode::missedEdit).toList();
        if (cluster.epochs.newest().epoch() == 0 && !stragglers.isEmpty()) {
            CompletableFuture<?> first = changes.last();
            boolean changed = within(BOUND + 2 * cluster.turnNanos(), () -> {
                // A restart may still be due from the faults.
                stragglers.forEach(SimulatedNode::crash);
                return first.isDone();
            });
            require(changed, "changes-go-on", changes.lastFailure());
            stragglers.forEach(SimulatedNode::start);
        }
        if (damages == 0) {
            return;
        }
        everyDamage().forEach(each -> each.inflict(0));
        // Members learn of a commit or of a change a little later, and then may execute a damaged state further.
        within(2_000 * MILLI, () -> false);
        if (!within(PATIENCE, this::equal)) {
            stopUndecided();
            require(within(BOUND + cluster.turnNanos(), this::equal), "repairs-itself", describe());
        }
        for (int group = 0; group < cluster.possibleGroups(); group++) {
            Invariants invariants = cluster.invariantsOf(group);
            invariants.states.repaired(cluster.nodes.stream()
                    .mapToLong(node -> invariants.execution.applied(node.number))
                    .max()
                    .orElse(0));
        }
    }

    /**
     * Two members that differ give no snapshot to a third one, which could decide between them. As the manual advises,
     * the wrong one of the two stops, and the other restarts. The third must keep running, even if its outdated state
     * is damaged too.
     */
    private void stopUndecided() {
        List<SimulatedNode> undecided = cluster.correctNodes().stream()
                .filter(DifferingMembers::reportsDifference)
                .filter(node -> groups().mapToObj(node::monitor)
                        .anyMatch(each -> each.damage.present() != 0 && !each.damage.outvoted()))
                .toList();
        undecided.forEach(SimulatedNode::crash);
        for (SimulatedNode trusted : cluster.correctNodes()) {
            if (reportsDifference(trusted) && !trusted.hasDamagedState()) {
                trusted.crash();
                trusted.start();
            }
        }
        within(undecided.isEmpty() ? 0 : STOPPED, () -> false);
        undecided.forEach(SimulatedNode::start);
    }

    private static boolean reportsDifference(SimulatedNode node) {
        return node.host().stream()
                .flatMap(host -> host.conditions().stream())
                .anyMatch(condition -> condition.code().equals(Condition.STATES_DIFFER));
    }

    private IntStream groups() {
        return cluster.epochs.newest().groups().stream().mapToInt(GroupDefinition::id);
    }

    private Stream<StateDamage> everyDamage() {
        return cluster.nodes.stream().flatMap(node -> groups().mapToObj(group -> node.monitor(group).damage));
    }

    /** A damage that has reached a majority is the state of the group. {@link DamageSpread} checks how it did. */
    private boolean equal() {
        List<SimulatedNode> members = cluster.correctNodes();
        return members.stream().allMatch(SimulatedNode::intact)
                && groups().allMatch(group -> members.stream()
                                .noneMatch(node -> node.monitor(group).damage.outvoted())
                        && members.stream()
                                        .map(node -> node.monitor(group).damage.present())
                                        .distinct()
                                        .count()
                                == 1);
    }

    private String describe() {
        return cluster.correctNodes().stream()
                .flatMap(node -> groups().mapToObj(group -> "node " + node.number + " in group " + group + ": damage "
                        + node.monitor(group).damage.present()
                        + (node.monitor(group).damage.outvoted() ? ", outvoted, " : ", ")
                        + node.describe(group)))
                .collect(Collectors.joining("; "));
    }

    private void require(boolean holds, String invariant, String state) {
        if (!holds && !cluster.invariants.checks.broken()) {
            cluster.invariants.checks.violated(invariant, "long after the faults: " + state);
        }
    }

    private boolean within(long nanos, BooleanSupplier done) {
        long until = cluster.time.now() + nanos;
        while (!done.getAsBoolean() && cluster.time.now() < until && !cluster.invariants.checks.broken()) {
            cluster.time.runUntil(cluster.time.now() + 50 * MILLI);
        }
        return done.getAsBoolean();
    }
}
