package io.concordat.simulation;

import io.concordat.api.StateMachine;
import io.concordat.config.Settings;
import io.concordat.protocol.ProtocolFactory;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a {@link Simulation} has set. Only {@link #with} changes fields, in a copy. */
final class SimulationPlan implements Cloneable {
    static final Workload REGISTERS = Workload.registers();

    final ProtocolFactory protocol;
    int nodes = 3;
    int clients = 3;
    long nanos = 20_000_000_000L;
    Set<FaultKind> faults = FaultKind.ALL;
    Set<ChangeKind> changes = Set.of();
    boolean changesInEverySeed;
    /** By number; null for all. */
    @Nullable
    Set<Integer> onlyFaults;

    /** Those that the general adversary attacks, by name; null for all. */
    @Nullable
    Set<String> onlyMessages;

    boolean services;
    Workload workload = REGISTERS;
    /** Replaces the machine of the workload. */
    @Nullable
    Supplier<Supplier<StateMachine>> perMember;

    Settings settings = Settings.NONE;
    boolean sync = true;
    Trace trace = Trace.NONE;
    int byzantineNodes;
    boolean hostileClient;
    List<ByzantineBehaviour> behaviours = List.of();
    Signatures signatures = Signatures.HASHES;
    long delayNanos;
    long bytesPerSecond;
    long lateNanos;

    /** Whether {@link SeededMix} chooses the following for each seed. */
    boolean varied;

    /** What was chosen, for the trace. */
    String mix = "";

    /** Beside the locks, in seeds with services. */
    boolean limiter;

    boolean invalidChanges;
    boolean lateRollbacks;

    /** In seeds with changes, which then begin with three groups. */
    boolean oneElectionTurn;

    SimulationPlan(ProtocolFactory protocol) {
        this.protocol = protocol;
    }

    /** Only Raft and PBFT hand over, and Raft would trust Byzantine members. */
    List<ChangeKind> possibleChanges() {
        return changes.stream()
                .filter(kind -> Set.of("raft", "pbft").contains(protocol.name()))
                .filter(kind -> kind != ChangeKind.SWITCH_PROTOCOL || byzantineNodes == 0)
                .sorted()
                .toList();
    }

    SimulationPlan with(Consumer<SimulationPlan> change) {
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
        if (copy.byzantineNodes < 0 || copy.byzantineNodes >= copy.nodes) {
            throw new IllegalArgumentException(copy.byzantineNodes + " Byzantine nodes among " + copy.nodes + " nodes");
        }
        if (copy.delayNanos < 0 || copy.bytesPerSecond < 0 || copy.lateNanos < 0) {
            throw new IllegalArgumentException("latency, bandwidth and the delay of timers must not be negative");
        }
        return copy;
    }
}
