package io.concordat.simulation.internal.plan;

import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a seed chooses about changes of its cluster.
 *
 * @param kinds empty if the cluster stays in epoch 0
 * @param groups in epoch 0
 * @param idleGroups whether the groups beside group 0 have no load during the faults
 * @param revision the revision of the engine in epoch 0; below the newest only where an administrator may upgrade
 * @param ofTenants kinds that concern only some groups, and are asked for more often; empty in some seeds
 */
public record SeededChanges(
        List<ChangeKind> kinds, int groups, boolean idleGroups, int revision, List<ChangeKind> ofTenants) {
    /** A random source of its own, so that a seed without changes is the same run whether or not they are allowed. */
    private static final long OWN_SEED = 0x6368616E676573L;

    private static final int FEW_KINDS = 4;
    private static final int GROUPS_WITH_ONE_TURN = 3;

    public static SeededChanges draw(SimulationPlan plan, long seed) {
        RandomSource random = new SeededRandom(seed ^ OWN_SEED);
        if (plan.load != null) {
            return new SeededChanges(List.of(), plan.load.groups(), true, Revisions.NEWEST, List.of());
        }
        List<ChangeKind> allowed = plan.possibleChanges();
        if (allowed.isEmpty() || (random.chance(0.25) && !plan.alwaysChanges())) {
            return new SeededChanges(List.of(), plan.groups, false, Revisions.NEWEST, List.of());
        }
        double share = allowed.size() < FEW_KINDS ? 1 : random.between(20, 100) / 100.0;
        List<ChangeKind> kinds =
                allowed.stream().filter(kind -> random.chance(share)).toList();
        kinds = kinds.isEmpty() ? allowed : kinds;
        // A Byzantine voter may prevent that any is added.
        double withSecondGroup = plan.varied && plan.byzantineNodes > 0 ? 0.8 : 0.4;
        return new SeededChanges(
                kinds,
                plan.oneElectionTurn ? GROUPS_WITH_ONE_TURN : random.chance(withSecondGroup) ? 2 : 1,
                random.chance(0.4),
                kinds.contains(ChangeKind.NEW_VERSION) && random.chance(0.5) && !Threshold.isJoint(plan.settings)
                        ? olderRevision(plan, random)
                        : Revisions.NEWEST,
                allowed.contains(ChangeKind.ADD_GROUP) && random.chance(0.9)
                        ? Stream.of(ChangeKind.ADD_GROUP, ChangeKind.CHANGE_CLIENT)
                                .filter(allowed::contains)
                                .toList()
                        : List.of());
    }

    /** The newest one if the settings or the machines of the plan rule out the chosen one. */
    private static int olderRevision(SimulationPlan plan, RandomSource random) {
        int chosen = Revisions.OLDEST + random.below(Revisions.NEWEST - Revisions.OLDEST);
        return ChangeRules.ofNewerSettings(plan.settings, chosen) == null && !plan.needsNewestRevision()
                ? chosen
                : Revisions.NEWEST;
    }

    public boolean any() {
        return !kinds.isEmpty();
    }
}
