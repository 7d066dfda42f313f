package io.concordat.simulation.internal.faults;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.clients.GuestClient;
import io.concordat.simulation.internal.clients.SimulatedAdministrator;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.Machines;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decides when administrators change the cluster, and how. Two may act at once, and each may be killed. */
public final class ChangeFaults {
    private static final long MILLI = FaultContext.MILLI;
    private static final long[] PACES = {200, 700, 2_000};
    private static final double[] CRASH_CHANCES = {0, 0.3, 0.8};
    private static final int STEPS_TO_PBFT = 5;
    private static final int SETTLING_STEPS = 20;
    private static final Duration LAST_TIMEOUT = Duration.ofSeconds(10);

    private final FaultContext context;
    private final SimulatedCluster cluster;
    private final RandomSource random;
    private final RandomSource schedule;
    private final List<SimulatedAdministrator> administrators = new ArrayList<>();
    private final GuestClient guest;
    private final HandoverCrashes crashes;
    private final HarmfulSettings harmful;
    private final @Nullable HostileAdministrator hostile;
    final MachineUpgrades upgrades;
    private final long pace;
    private final double crashChance;
    private boolean begun;

    /** Limited, because a Byzantine voter can block new groups for ever. */
    private int attemptsToSpare = 5;

    /** Three voters first need a learner and its promotion, so a switch is asked for again until it has happened. */
    private int stepsToPbft;

    ChangeFaults(FaultContext context) {
        this.context = context;
        this.cluster = context.cluster;
        this.random = context.random;
        this.schedule = random.split();
        this.guest = new GuestClient(cluster);
        this.crashes = new HandoverCrashes(context);
        this.upgrades = new MachineUpgrades(cluster);
        this.harmful = new HarmfulSettings(cluster);
        this.pace = PACES[random.below(PACES.length)] * MILLI;
        this.crashChance = CRASH_CHANCES[random.below(CRASH_CHANCES.length)];
        this.hostile = Threshold.isJoint(cluster.first().settings())
                ? new HostileAdministrator(cluster, random.split())
                : null;
        int count = random.chance(0.3) ? Machines.ADMINISTRATORS : 1;
        for (int i = 0; i < count; i++) {
            administrators.add(new SimulatedAdministrator(cluster, i));
        }
    }

    /** Whether a change was asked for. */
    boolean begun() {
        return begun;
    }

    /** Whether no change is under way. */
    boolean idle() {
        return administrators.stream().allMatch(SimulatedAdministrator::idle);
    }

    /** In most seeds, lets time pass until a change has spared a group. So faults meet groups in different epochs. */
    void settleTenants() {
        if (!cluster.plan.varied
                || cluster.changes.ofTenants().isEmpty()
                || cluster.nodes.stream().anyMatch(SimulatedNode::missedEdit)
                || schedule.chance(0.15)) {
            return;
        }
        // Every step takes its number, so that later faults keep theirs when a seed is shrunk.
        for (int step = 0; step < SETTLING_STEPS; step++) {
            boolean needed = cluster.decisions.sparingEpochs() == 0;
            cluster.time.runUntil(cluster.time.now() + (needed ? 300 * MILLI : 0));
            context.next(schedule.split(), needed ? this::askAny : () -> {});
        }
    }

    void begin() {
        if (upgrades.remain()) {
            upgradeLater();
        }
        if (hostile != null) {
            hostile.begin();
        }
        askLater();
    }

    private void upgradeLater() {
        cluster.time.after(200 * MILLI, null, Activity.FAULT, () -> {
            if (!context.over()) {
                upgrades.scheduleNext(schedule.split());
                context.next(schedule.split(), upgrades.isDue() ? this::askAny : () -> {});
                upgradeLater();
            }
        });
    }

    private void askLater() {
        cluster.time.after(schedule.between(pace / 5, pace * 2), null, Activity.FAULT, () -> {
            if (!context.over()) {
                context.next(schedule.split(), this::askAny);
                askLater();
            }
        });
    }

    private void askAny() {
        if (cluster.upgrading()) {
            return;
        }
        administrators.stream().filter(SimulatedAdministrator::idle).forEach(this::ask);
    }

    private void ask(SimulatedAdministrator administrator) {
        boolean upgrade = upgrades.isDue();
        if (!upgrade && cluster.plan.changes.isEmpty()) {
            return;
        }
        begun = true;
        ChangeKind kind = upgrade ? ChangeKind.NEW_VERSION : nextKind();
        context.asks(kind);
        crashes.aimAtNext(crashChance);
        Duration timeout = Duration.ofMillis(random.between(1_000, 6_000)).plusNanos(50 * cluster.plan.delayNanos);
        CompletableFuture<?> unused;
        if (cluster.nodes.stream().anyMatch(SimulatedNode::hasDamagedState)) {
            // With other voters, those with the right state might be no quorum.
            unused = administrator.renew(timeout);
        } else if (upgrade) {
            unused = administrator.change(upgrades.next(), timeout);
        } else if (kind == ChangeKind.ROTATE_KEY) {
            List<ClusterMember> members = cluster.epochs.newest().roster().members();
            unused = administrator.rotateKey(
                    members.get(random.below(members.size())).node(), timeout);
        } else if (kind == ChangeKind.CHANGE_SETTING && random.chance(0.15)) {
            unused = administrator.renew(timeout);
        } else if (kind == ChangeKind.CHANGE_SETTING && harmful.possible() && random.chance(0.3)) {
            unused = administrator.change(harmful.choose(random), timeout);
        } else {
            NextConfigurations choices = new NextConfigurations(cluster, random.split());
            // Each round of the change asks again, and must get the same answer.
            TreeMap<Long, Configuration> chosen = new TreeMap<>();
            unused = administrator.change(
                    next -> chosen.computeIfAbsent(
                            next.epoch(), epoch -> cluster.epochs.proposed(choices.changed(next, kind))),
                    timeout);
        }
        if (random.chance(0.1)) {
            context.later(0, 60, administrator::kill);
        }
    }

    /** Few changes succeed under faults, so a seed with tenants first works towards one that spares a group. */
    private ChangeKind nextKind() {
        List<ChangeKind> ofTenants = cluster.changes.ofTenants();
        Configuration newest = cluster.epochs.newest();
        if (!ofTenants.isEmpty()
                && cluster.decisions.sparingEpochs() == 0
                && attemptsToSpare > 0
                && random.chance(0.75)) {
            attemptsToSpare--;
            if (newest.epoch() > 0 && newest.revision() < Revisions.CHARTERS) {
                return ChangeKind.NEW_VERSION;
            }
            return newest.groups().size() == 1 ? ChangeKind.ADD_GROUP : ofTenants.get(random.below(ofTenants.size()));
        }
        if (stepsToPbft > 0 && !newest.roster().byzantine()) {
            stepsToPbft--;
            return ChangeKind.SWITCH_PROTOCOL;
        }
        List<ChangeKind> kinds = !ofTenants.isEmpty() && random.chance(0.3) ? ofTenants : cluster.changes.kinds();
        ChangeKind kind = kinds.get(random.below(kinds.size()));
        stepsToPbft = kind == ChangeKind.SWITCH_PROTOCOL && !newest.roster().byzantine() ? STEPS_TO_PBFT : 0;
        return kind;
    }

    /** A change that was sent may still take effect. */
    void end() {
        cluster.tally.countInHandovers("upgrades-under-faults", upgrades.done());
        administrators.forEach(SimulatedAdministrator::kill);
        guest.stop();
        if (hostile != null) {
            hostile.stop();
        }
    }

    /** Asks for a new epoch with the same configuration, until that has succeeded. */
    CompletableFuture<?> last() {
        return untilDone(administrators.get(0)::renew);
    }

    /** Asks for the next version of the user's machine, until that has succeeded. */
    CompletableFuture<?> upgrade() {
        UnaryOperator<Configuration> next = upgrades.next();
        return untilDone(timeout -> administrators.get(0).change(next, timeout));
    }

    private CompletableFuture<?> untilDone(Function<Duration, CompletableFuture<Configuration>> change) {
        Duration timeout = LAST_TIMEOUT.plusNanos(2 * cluster.turnNanos());
        return change.apply(timeout).exceptionallyCompose(failure -> {
            CompletableFuture<Configuration> again = new CompletableFuture<>();
            cluster.time.after(100 * MILLI, null, Activity.CONTROL, () -> {
                CompletableFuture<?> unused = untilDone(change).thenRun(() -> again.complete(null));
            });
            return again;
        });
    }

    String lastFailure() {
        return administrators.get(0).lastFailure();
    }
}
