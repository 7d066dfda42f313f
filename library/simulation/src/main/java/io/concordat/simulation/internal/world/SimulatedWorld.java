package io.concordat.simulation.internal.world;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.services.Services;
import io.concordat.services.counter.CounterMessages;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.internal.catalog.ServiceCatalog.CounterProvider;
import io.concordat.services.internal.catalog.ServiceCatalog.LimiterProvider;
import io.concordat.services.internal.catalog.ServiceCatalog.LockProvider;
import io.concordat.services.limiter.LimiterMessages;
import io.concordat.services.lock.LockMessages;
import io.concordat.simulation.internal.invariants.CertificateInvariants;
import io.concordat.simulation.internal.invariants.Checks;
import io.concordat.simulation.internal.invariants.EpochInvariants;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.network.SimulatedNetwork;
import io.concordat.simulation.internal.plan.FaultKind;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.Machines;
import io.concordat.simulation.internal.plan.SeededChanges;
import io.concordat.simulation.internal.plan.SeededSettings;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.plan.Stops;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What surrounds the nodes of one seed: time, network, configurations and invariants. One thread. */
public abstract class SimulatedWorld implements VirtualTime.Observer {
    public static final int GROUP = 0;

    /** Under PBFT; under Raft it is half as long. */
    private static final long LONGEST_TURN_NANOS = 60_000_000_000L;

    public final SimulationPlan plan;
    public final SeededChanges changes;
    public final Machines machines;
    public final Limits limits;
    /** Whether group 0 of this seed hosts locks and counters in addition to the machine under test. */
    public final boolean services;

    /** The root of all chance; split it once for each purpose. */
    public final RandomSource random;

    public final VirtualTime time;
    public final Tracer tracer;
    public final ByzantineAssignment byzantine;
    public final EpochInvariants decisions;
    public final CertificateInvariants certificates;
    /** The invariants of group 0. */
    public final Invariants invariants;

    public final SimulatedNetwork network;
    public final FaultCounts tally = new FaultCounts();
    public final GroupContext context;
    /** The settings of epoch 0: those of the plan, and what the seed chose. */
    final Settings settings;

    private final List<Invariants> groups = new ArrayList<>();
    private final RandomSource restarts;
    /** What the files of the nodes say. */
    private Configuration first;

    private boolean upgrading;
    private int upgrades;

    public SimulatedWorld(SimulationPlan plan, long seed) {
        this.plan = plan;
        this.changes = SeededChanges.draw(plan, seed);
        this.machines = Machines.of(plan, changes);
        this.limits = SeededSettings.limits(plan, seed, changes.any());
        this.services = SeededSettings.services(plan, seed);
        this.random = new SeededRandom(seed);

        this.time = new VirtualTime(this);
        this.tracer = new Tracer(plan.trace, time);
        this.byzantine = new ByzantineAssignment(plan, seed, tracer, machines.hostile());
        this.context = new GroupContext(Bytes.wrap(new byte[GroupContext.CLUSTER_ID_LENGTH]), GROUP, 0);
        Checks checks = new Checks(time::now);
        this.decisions = new EpochInvariants(checks, context.cluster(), plan.signatures.verifier(), this::first);
        this.certificates = new CertificateInvariants(checks, decisions, plan.signatures.verifier());
        for (int group = 0; group < machines.groups(); group++) {
            groups.add(new Invariants(checks, time::now, plan.workload.model().get()));
        }
        groups.forEach(group -> group.machine.failIfQueryThrows(plan.failIfQueryThrows));
        this.invariants = groups.get(GROUP);
        this.restarts = random.split();
        this.network = new SimulatedNetwork(
                time, random.split(), machines.nodes(), machines.others(), limits.connectionOutboundBytes());
        network.distance(plan.delayNanos, plan.bytesPerSecond);
        Settings drawn = SeededSettings.draw(plan.settings, random.split(), random.split());
        if (changes.revision() >= Revisions.UNEXECUTED_BOUND) {
            drawn = SeededSettings.withBound(drawn, plan, limits, seed);
            drawn = SeededSettings.withDateTolerance(drawn, plan, seed);
        }
        if (changes.revision() >= Revisions.LEADER_PRIORITIES) {
            drawn = SeededSettings.withPlacement(drawn, plan, seed);
        }
        this.settings = PbftDefences.ofNewCluster(drawn, plan.protocol.name(), plan.nodes, changes.revision());
        this.first = firstConfiguration();
    }

    /** What a correct wall clock shows now. */
    public long dateMillis() {
        return plan.firstDateMillis + time.now() / 1_000_000;
    }

    private Configuration firstConfiguration() {
        List<ClusterMember> members = IntStream.rangeClosed(1, plan.nodes)
                .mapToObj(node -> new ClusterMember(node, plan.signatures.keyOf(node), true, "", 0, 0, ""))
                .toList();
        List<EnrolledClient> clients = new ArrayList<>();
        for (int client = 0; client < plan.clients; client++) {
            String name = client < plan.callers.size() ? plan.callers.get(client) : "";
            clients.add(new EnrolledClient(name, plan.signatures.keyOf(machines.client(client)), true));
        }
        if (byzantine.any() || plan.hostileClient) {
            clients.add(new EnrolledClient("", plan.signatures.keyOf(machines.hostile()), false));
        }
        if (changes.any()) {
            int administrators = Threshold.isJoint(settings) ? Threshold.of(settings) + 1 : 1;
            for (int number = 0; number < administrators; number++) {
                clients.add(new EnrolledClient("", plan.signatures.keyOf(machines.administratorKey(number)), true));
            }
        }
        return Configuration.first(
                new Roster(plan.protocol.name(), members),
                clients,
                IntStream.range(0, changes.groups())
                        .mapToObj(group -> Configurations.group(group, 0, 0))
                        .toList(),
                Configurations.with(settings, limits),
                changes.revision());
    }

    /** Epoch 0 for a node that starts now. */
    public Configuration first() {
        return first;
    }

    /** The services of group 0 in {@code configuration}, or null. Every build but the first has the counters. */
    public @Nullable Services newServices(Configuration configuration, int build) {
        List<String> names = new ArrayList<>(List.of(LockMessages.SERVICE));
        if (build > 0) {
            names.add(CounterMessages.SERVICE);
        }
        if (plan.limiter) {
            names.add(LimiterMessages.SERVICE);
        }
        return services
                ? new ServiceCatalog(List.of(new LockProvider(), new CounterProvider(), new LimiterProvider()))
                        .mount(names, Configurations.limits(configuration, limits))
                : null;
    }

    /** Edits the files of epoch 0: another build, and limits under which the same commands have other results. */
    public void upgrade() {
        first = edited();
        upgrades++;
    }

    /** The files of epoch 0 after the next {@link #upgrade}. */
    public Configuration edited() {
        int build = (upgrades + 1) % 2;
        return first.withGroup(Configurations.group(GROUP, build, 0))
                .withSettings(Configurations.with(settings, build == 0 ? limits : SeededSettings.other(limits, plan)));
    }

    /** Whether the leader of {@code group} omits its own pauses from cluster time. */
    public boolean omitsPauses(int group) {
        return ProtocolTraits.of(decisions.present(group).roster().protocol()).trustsMembers();
    }

    public long electionNanos(int group) {
        return Configurations.electionNanos(decisions.present(group));
    }

    /**
     * How long an idle group may wait for its election turn in each epoch, because a group in use keeps it. Requests of
     * clients need no turn, but a change needs all groups before and after its handover.
     */
    public long turnNanos() {
        return (plan.oneElectionTurn && changes.any()) ? LONGEST_TURN_NANOS : 0;
    }

    /** A copy of a disk fits only the limits under which it was made. */
    public int upgrades() {
        return upgrades;
    }

    /** While an operator changes the limits, a node may refuse to start with them. */
    public boolean upgrading() {
        return upgrading;
    }

    public void upgrading(boolean begins) {
        upgrading = begins;
    }

    /** Whether the only faults are those that clients cause. */
    public boolean onlyClientFaults() {
        return !byzantine.any()
                && !changes.any()
                && plan.costs == null
                && plan.greyFaults.isEmpty()
                && plan.stops == Stops.NEVER
                && EnumSet.of(FaultKind.CLIENT_FLOOD, FaultKind.SLOW_READER).containsAll(plan.faults);
    }

    /** How many groups the cluster can come to have. */
    public int possibleGroups() {
        return groups.size();
    }

    public Invariants invariantsOf(int group) {
        return groups.get(group);
    }

    /** The invariants for {@code node}. A Byzantine replica gets its own, whose violations have no effect. */
    public Invariants invariantsFor(int node, int group) {
        return byzantine.contains(node)
                ? new Invariants(
                        new Checks(time::now), time::now, plan.workload.model().get())
                : groups.get(group);
    }

    public long restartDelay(long soonest, long latest) {
        return restarts.between(soonest, latest);
    }

    /** Group 0 of {@code node} has a newer certificate. */
    public abstract void learned(int node, EpochHistory history);

    /** All groups of {@code node} have executed a committed entry of {@code epoch}. */
    public abstract void settled(int node, long epoch);

    public abstract void reached(int node, HandoverStep step);

    @Override
    public void running(@Nullable Incarnation owner, Activity activity) {
        if (tracer.on()) {
            tracer.line(owner == null ? 0 : owner.process(), activity.word(), owner == null ? "" : owner.toString());
        }
    }

    @Override
    public void threw(@Nullable Incarnation owner, Throwable thrown) {
        StackTraceElement[] stack = thrown.getStackTrace();
        invariants.checks.violated(
                "nothing-thrown",
                (owner == null ? "the simulator" : owner.toString()) + " threw " + thrown
                        + (stack.length == 0 ? "" : " at " + stack[0]));
        if (tracer.on()) {
            thrown.printStackTrace();
        }
    }
}
