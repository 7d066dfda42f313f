package io.concordat.simulation.internal.plan;

import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.internal.machines.Table;
import io.concordat.simulation.internal.machines.Table.Home;
import io.concordat.simulation.internal.machines.TableWorkload;
import java.util.TreeMap;

/**
 * What a seed of a {@linkplain Simulation#varied varied} simulation adds to its plan. Each seed takes only some of the
 * additions: that is cheaper, and with all at once a full state would hide the rest. Settings of the plan stay.
 */
public final class SeededMix {
    /** A random source of its own, so that the mix changes no other choice of a seed. */
    private static final long OWN_SEED = 0x6D6978L;

    private static final long UNBOUNDED = Long.MAX_VALUE;
    private static final long SMALL_STATE_BYTES = 32 << 10;
    private static final String EVERY_COMMANDS = "snapshot.every-commands";
    private static final String TRANSFER_RATE = "snapshot.transfer-rate";
    private static final String WRITE_RATE = "snapshot.write-rate";

    private final SimulationPlan plan;
    private final RandomSource random;
    private final TreeMap<String, String> settings = new TreeMap<>();

    private SeededMix(SimulationPlan plan, long seed) {
        this.plan = plan;
        this.random = new SeededRandom(seed ^ OWN_SEED);
    }

    /** The plan of {@code seed}. */
    public static SimulationPlan of(SimulationPlan plan, long seed) {
        return plan.varied ? plan.with(copy -> new SeededMix(copy, seed).draw()) : plan;
    }

    private void draw() {
        plan.limiter = random.chance(0.5);
        plan.invalidChanges = random.chance(0.4);
        plan.oneElectionTurn = random.chance(0.08);
        plan.lateRollbacks = random.chance(0.5);
        boolean builtInMachine = plan.workload.equals(SimulationPlan.REGISTERS) && plan.perMember == null;
        if (builtInMachine) {
            drawMachine();
            plan.listeners |= plan.load == null && random.chance(0.3);
            plan.staleReads |= plan.load == null && random.chance(0.3);
        }
        plan.leaderTasks |= plan.load == null && random.chance(0.4) && plan.hasBuiltInProtocol();
        plan.priorities |= plan.load == null && random.chance(0.3) && plan.hasBuiltInProtocol();
        if (builtInMachine
                && plan.load == null
                && plan.hasBuiltInProtocol()
                && !plan.changes.isEmpty()
                && random.chance(0.2)) {
            settings.put(Threshold.KEY, random.chance(0.7) ? "2" : "3");
        }
        if (builtInMachine && plan.load == null) {
            drawSizes();
        }
        plan.mix += "limiter=" + plan.limiter + " invalidChanges=" + plan.invalidChanges + " oneElectionTurn="
                + plan.oneElectionTurn + " lateRollbacks=" + plan.lateRollbacks + " listeners=" + plan.listeners
                + " staleReads=" + plan.staleReads + " leaderTasks=" + plan.leaderTasks + " priorities="
                + plan.priorities + " "
                + settings;
        settings.putAll(plan.settings.values());
        plan.settings = Settings.of(settings);
    }

    private void drawSizes() {
        if (random.chance(0.1)) {
            plan.limits = Limits.DEFAULTS;
            plan.mix += "oldLimits ";
        }
        if (random.chance(0.15) && allowsLargeTransfers()) {
            plan.largeCommands = true;
            settings.put(TRANSFER_RATE, "64MiB");
            plan.mix += "largeCommands ";
        }
    }

    private void drawMachine() {
        int percent = random.below(100);
        if (percent < 8 && allowsLargeState()) {
            large();
        } else if (percent < 26) {
            full();
        } else if (percent < 42) {
            add(new Table(Home.KEYED_STATE, 300, 16, random.chance(0.5), 0.2, UNBOUNDED));
        } else {
            if (percent < 66) {
                add(new Table(percent < 58 ? Home.OWN_STRUCTURE : Home.DURABLE_STORE, 24, 16, false, 0, UNBOUNDED));
            } else if (percent < 74) {
                add(new Table(Home.KEYED_STORE, 24, 16, false, 0.2, UNBOUNDED));
            }
            if (random.chance(0.4)) {
                slowSnapshots();
            }
        }
    }

    private void add(Table table) {
        TableWorkload both = new TableWorkload(table, plan.workload);
        plan.workload = both.workload();
        plan.perMember = both::machinesOfOneMember;
        plan.mix = table + " ";
    }

    /** They must end within the time that healing has. The rate of transfers also limits the entries for learners. */
    private boolean allowsLargeTransfers() {
        return plan.bytesPerSecond == 0 && !isGiven(TRANSFER_RATE);
    }

    private boolean allowsLargeState() {
        return allowsLargeTransfers() && !isGiven(EVERY_COMMANDS) && !isGiven(WRITE_RATE);
    }

    private boolean isGiven(String setting) {
        return plan.settings.values().containsKey(setting);
    }

    /** About 500 KB in a tree of three levels: two or three sections, each large enough for patches. */
    private void large() {
        add(new Table(Home.KEYED_STATE, 400, 1_280, true, 0.05, UNBOUNDED));
        settings.put(EVERY_COMMANDS, "60");
        settings.put(TRANSFER_RATE, "64MiB");
        // Crashes then meet snapshots between their sections, and no later setting can make the seed expensive.
        settings.put(WRITE_RATE, "8MiB");
    }

    /** Far below the least bound of a real cluster, which a seed would not reach. */
    private void full() {
        boolean total = random.chance(0.6) && !isGiven(GroupLimits.STATE);
        add(new Table(Home.KEYED_STATE, 128, 400, false, 0.1, total ? SMALL_STATE_BYTES : UNBOUNDED));
        settings.put(
                total ? GroupLimits.STATE : GroupLimits.PER_CLIENT,
                (total ? SMALL_STATE_BYTES : SMALL_STATE_BYTES / 4) + "B");
        if (total) {
            // The usual share, which binds only under PBFT and in groups with services.
            settings.put(GroupLimits.PER_CLIENT, SMALL_STATE_BYTES / 2 + "B");
        }
    }

    /**
     * A snapshot takes about a second, so a node stops with the bases of several epochs unwritten. Ended sessions make
     * the state grow with the length of the run.
     */
    private void slowSnapshots() {
        settings.put(WRITE_RATE, Math.max(2_000, 300 * plan.nanos / 1_000_000_000) + "B");
    }
}
