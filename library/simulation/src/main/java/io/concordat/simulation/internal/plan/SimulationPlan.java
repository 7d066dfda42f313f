package io.concordat.simulation.internal.plan;

import io.concordat.DiskMachines;
import io.concordat.api.StateMachine;
import io.concordat.change.internal.settings.AgreedLimits;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.simulation.ByzantineBehaviour;
import io.concordat.simulation.Signatures;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.Trace;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.cpu.Costs;
import io.concordat.simulation.internal.cpu.CpuFault;
import io.concordat.simulation.internal.cpu.Load;
import io.concordat.simulation.internal.machines.MemberMachines;
import io.concordat.simulation.internal.machines.OnSimulatedDisk;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a {@link Simulation} has set. Only {@link #with} changes fields, in a copy. */
public final class SimulationPlan implements Cloneable {
    /** What {@code init} writes. {@link Limits#DEFAULTS} are lower, and only old clusters have them. */
    public static final Limits LIMITS_OF_INIT = AgreedLimits.in(
            MemoryPlan.ofNewCluster(Settings.NONE, 1, Settings.NONE).settings());

    static final Workload REGISTERS = Workload.registers();

    public final ProtocolFactory protocol;
    public int nodes = 3;
    public int clients = 3;

    /** The names of the first clients. */
    public List<String> callers = List.of();

    /** The number of groups of a seed without changes that is not a busy one. */
    public int groups = 1;

    public long nanos = 20_000_000_000L;
    public Set<FaultKind> faults = FaultKind.ALL;
    public Set<ChangeKind> changes = Set.of();
    public boolean changesInEverySeed;

    public Set<GreyFault> greyFaults = Set.of();
    public boolean greyFaultsInEverySeed;
    public Stops stops = Stops.NEVER;

    /** A start treats every saved state as large, and so usually loads it without a replay. */
    public boolean savedStatesAreLarge;

    public Set<CpuFault> cpuFaults = Set.of();
    public boolean cpuFaultsInEverySeed;

    /** The number of cores of each node; 0 lets the seed choose. */
    public int cores;

    public long commandNanos;

    /** {@link SeededCpu} chooses them; null while work is free. */
    public @Nullable Costs costs;

    /** Null unless the seed is a busy one. */
    public @Nullable Load load;

    /** By number; null for all. */
    public @Nullable Set<Integer> onlyFaults;

    /** The messages that the general adversary attacks, by name; null for all. */
    public @Nullable Set<String> onlyMessages;

    public boolean services;
    public Workload workload = REGISTERS;
    /** Null for the simulator's own machine. */
    public @Nullable MachineWarnings warnings;

    public boolean failIfQueryThrows;

    /** Some seeds lower them. */
    public Limits limits = LIMITS_OF_INIT;
    /** Replaces the machine of the workload. */
    public @Nullable Supplier<Supplier<StateMachine>> perMember;

    /** The later versions of the machine, oldest first. Group 0 goes through all of them in every seed. */
    public List<Supplier<StateMachine>> upgrades = List.of();

    public Settings settings = Settings.NONE;
    public boolean sync = true;
    public Trace trace = Trace.NONE;
    public int byzantineNodes;

    /** Which nodes those are; empty lets the seed choose. */
    public List<Integer> byzantineMembers = List.of();

    public boolean hostileClient;
    public List<ByzantineBehaviour> behaviours = List.of();
    public Signatures signatures = Signatures.HASHES;
    public long delayNanos;
    public long bytesPerSecond;
    public long lateNanos;
    public long firstDateMillis = NodeClock.FIRST_DATE_MILLIS;

    /** Whether {@link SeededMix} chooses the following for each seed. */
    public boolean varied;

    /** What was chosen, for the trace. */
    public String mix = "";

    /** Beside the locks, in seeds with services. */
    public boolean limiter;

    /** A client of each group follows its changes. The invariants need a machine that publishes none of its own. */
    public boolean listeners;

    /** After each reply, some member answers a stale read at the position of that client. */
    public boolean staleReads;
    /** Some commands and queries are waiting calls. */
    public boolean waitingCalls;

    /** The program of each member has a task that runs while it leads. */
    public boolean leaderTasks;

    /** The members have priorities as leaders, which an administrator may change. */
    public boolean priorities;

    /** The clients pad some commands, up to the largest size. */
    public boolean largeCommands;

    public boolean invalidChanges;
    public boolean lateRollbacks;

    /** In seeds with changes, which then begin with three groups. */
    public boolean oneElectionTurn;

    public SimulationPlan(ProtocolFactory protocol) {
        this.protocol = protocol;
    }

    /** Only Raft and PBFT hand over, and Raft would trust Byzantine members. */
    public List<ChangeKind> possibleChanges() {
        return Stream.concat(changes.stream(), Stream.of(ChangeKind.NEW_VERSION).filter(kind -> !upgrades.isEmpty()))
                .distinct()
                .filter(kind -> hasBuiltInProtocol())
                .filter(kind -> kind != ChangeKind.SWITCH_PROTOCOL || byzantineNodes == 0)
                .sorted()
                .toList();
    }

    boolean alwaysChanges() {
        return changesInEverySeed || !upgrades.isEmpty();
    }

    /** The older engine revisions have neither machines on disk nor names of callers. */
    boolean needsNewestRevision() {
        return !callers.isEmpty()
                || Stream.concat(Stream.of(workload.machine()), upgrades.stream())
                        .anyMatch(each -> each instanceof DiskMachines || each instanceof OnSimulatedDisk);
    }

    public MemberMachines machinesOfNewMember(String group) {
        Supplier<StateMachine> first = perMember == null ? workload.machine() : perMember.get();
        return new MemberMachines(
                group, Stream.concat(Stream.of(first), upgrades.stream()).toList());
    }

    /** Other protocols need not support changes, leaders' tasks or transfers of the leadership. */
    boolean hasBuiltInProtocol() {
        return ProtocolTraits.of(protocol.name()).isBuiltIn();
    }

    public SimulationPlan with(Consumer<SimulationPlan> change) {
        SimulationPlan copy;
        try {
            copy = (SimulationPlan) clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
        change.accept(copy);
        if (copy.nodes < 1 || copy.clients < 1 || copy.nanos <= 0) {
            throw new IllegalArgumentException("a simulation has nodes, clients and time");
        }
        if (copy.clients < copy.callers.size()) {
            throw new IllegalArgumentException(
                    "the callers " + copy.callers + " need one client each, but there are only " + copy.clients);
        }
        if (copy.byzantineNodes < 0 || copy.byzantineNodes >= copy.nodes) {
            throw new IllegalArgumentException(copy.byzantineNodes + " Byzantine nodes among " + copy.nodes + " nodes");
        }
        if (copy.delayNanos < 0 || copy.bytesPerSecond < 0 || copy.lateNanos < 0) {
            throw new IllegalArgumentException("latency, bandwidth and the delay of timers must not be negative");
        }
        if (!copy.upgrades.isEmpty() && !hasBuiltInProtocol()) {
            throw new IllegalArgumentException("only Raft and PBFT can upgrade a machine, not " + protocol.name());
        }
        return copy;
    }
}
