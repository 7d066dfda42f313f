package io.concordat.simulation.internal.world;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.Roster;
import io.concordat.engine.HostSetup;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.ByzantineBehaviour;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import io.concordat.simulation.ByzantineBehaviour.Scope;
import io.concordat.simulation.SimulationReport.ByzantineTally.Counts;
import io.concordat.simulation.internal.byzantine.ByzantineKind;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Which replicas of one simulation are Byzantine, how they behave, and what the correct ones did about it. */
public final class ByzantineAssignment {
    /** A random source of its own, so that the same seed without Byzantine replicas stays the same run. */
    private static final long OWN_SEED = 0x747265736F6EL;

    public static final long COMMANDS_PER_CLIENT = 1_000_000_000L;

    private static final int FIRST_PERCENT = 40;
    private static final double FORGING = 0.6;

    private final TreeMap<Integer, ByzantineBehaviour> behaviours = new TreeMap<>();

    /** The behaviours of the nodes that also forge handovers. */
    private final TreeMap<Integer, ByzantineBehaviour> forgers = new TreeMap<>();

    private final ByzantineCounts tally = new ByzantineCounts();
    private final RandomSource random;
    private final SimulationPlan plan;
    private final long seed;
    private final Tracer tracer;
    private final Bytes hostileKey;
    private final int colludingClient;
    private long commands;

    ByzantineAssignment(SimulationPlan plan, long seed, Tracer tracer, int colludingClient) {
        this.colludingClient = colludingClient;
        this.seed = seed;
        this.tracer = tracer;
        this.plan = plan;
        this.hostileKey = plan.signatures.keyOf(colludingClient());
        this.random = new SeededRandom(seed ^ OWN_SEED);
        List<Integer> nodes = new ArrayList<>();
        for (int node = 1; node <= plan.nodes; node++) {
            nodes.add(node);
        }
        // The first primary more often than others: without other faults no other replica ever leads.
        int rotation = random.below(100) < FIRST_PERCENT ? 0 : random.below(plan.nodes);
        Collections.rotate(nodes, rotation);
        for (int i = 0; i < plan.byzantineNodes; i++) {
            assign((plan.byzantineMembers.isEmpty() ? nodes : plan.byzantineMembers).get(i));
        }
    }

    private void assign(int node) {
        ByzantineBehaviour behaviour = plan.behaviours.get(random.below(plan.behaviours.size()));
        behaviours.put(node, behaviour.begin(scope(node)));
        tally.count(behaviour.name(), ByzantineCounts.ZERO);
        // A seed has few handovers, so as one choice among thirty the forger would meet hardly any.
        plan.behaviours.stream()
                .filter(other -> other.name().equals(ByzantineKind.FORGED_HANDOVER.word()))
                .filter(forger -> !forger.equals(behaviour) && !plan.changes.isEmpty() && random.chance(FORGING))
                .forEach(forger -> forgers.put(node, forger.begin(scope(node))));
    }

    /** A new member of {@code roster} takes the place of a Byzantine one that was removed. */
    public void joins(int node, Roster roster) {
        if (roster.members().stream().filter(member -> contains(member.node())).count() < plan.byzantineNodes) {
            assign(node);
        }
    }

    /** For the general adversary in {@code process}. */
    public Scope scope(int process) {
        Set<String> only = plan.onlyMessages;
        return new Scope(
                SeededRandom.mix(SeededRandom.mix(seed) + process),
                name -> only == null || only.contains(name),
                line -> {
                    if (tracer.on()) {
                        tracer.line(process, "attack", line.get());
                    }
                });
    }

    /** Whether this client may sign any command any number of times. */
    public boolean hostile(Bytes clientKey) {
        return clientKey.equals(hostileKey);
    }

    /** To be read once, at the end. */
    public ByzantineCounts tally() {
        behaviours.values().forEach(behaviour -> tally.changed(behaviour.changedFields()));
        return tally;
    }

    public boolean any() {
        return !behaviours.isEmpty();
    }

    public boolean contains(int node) {
        return behaviours.containsKey(node);
    }

    public boolean needsRestarts(int node) {
        ByzantineBehaviour behaviour = behaviours.get(node);
        return behaviour != null && behaviour.needsRestarts();
    }

    /** The number by which the client signs that colludes with Byzantine replicas. */
    public long colludingClient() {
        return colludingClient;
    }

    /** What {@code node} runs. */
    public HostSetup host(int node, HostSetup correct) {
        return with(forgers.get(node), with(behaviours.get(node), correct));
    }

    private HostSetup with(@Nullable ByzantineBehaviour behaviour, HostSetup setup) {
        return behaviour == null
                ? setup
                : behaviour.apply(
                        setup,
                        () -> tally.count(behaviour.name(), ByzantineCounts.DEVIATED),
                        new ColludingClient(plan.signatures.signer(colludingClient()), this::command));
    }

    /** A new command of the client that colludes or is hostile. */
    public Bytes command() {
        long id = colludingClient() * COMMANDS_PER_CLIENT + ++commands;
        return new ByteWriter(16)
                .u64(id)
                .raw(plan.workload.command().next(random))
                .toBytes();
    }

    /** Counts for the behaviour of {@code member}, if it is Byzantine. */
    public void count(int member, Counts more) {
        ByzantineBehaviour behaviour = behaviours.get(member);
        if (behaviour != null) {
            tally.count(behaviour.name(), more);
        }
    }

    /** A correct replica has executed a batch. */
    public void executed() {
        behaviours.keySet().forEach(node -> count(node, ByzantineCounts.EXECUTED));
    }
}
