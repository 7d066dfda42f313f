package io.concordat.simulation;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.config.Settings;
import io.concordat.crypto.Envelope;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.engine.internal.snapshot.SnapshotMessage.SnapshotCodec;
import io.concordat.protocol.Message;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.services.ServiceCatalog;
import io.concordat.services.ServiceCatalog.CounterProvider;
import io.concordat.services.ServiceCatalog.LockProvider;
import io.concordat.services.Services;
import io.concordat.simulation.ReplicaMonitor.Tracer;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.invariants.Invariants.ClientKeys;
import io.concordat.simulation.internal.network.SimulatedNetwork;
import io.concordat.simulation.internal.network.SimulatedNetwork.NetworkObserver;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Everything that one seed consists of: time, network, nodes and invariants. One thread. */
final class SimulatedCluster implements VirtualTime.Observer, NetworkObserver {
    static final int GROUP = 0;

    final SimulationPlan plan;
    final Limits limits;
    /** Whether the group of this seed hosts locks and counters in addition to the machine under test. */
    final boolean services;

    /** The root of all chance; split it once for each purpose. */
    final RandomSource random;

    final VirtualTime time;
    final Tracer tracer;
    final ByzantineAssignment byzantine;
    final Invariants invariants;
    final SimulatedNetwork network;
    final GroupContext context;
    final Membership genesis;
    /** Those of the plan, and what the seed chose. */
    final Settings settings;

    final List<SimulatedNode> nodes = new ArrayList<>();
    private final Message.Codec codec;
    private final RandomSource restarts;
    /** Those that nodes start with. */
    private Limits nodeLimits;

    private boolean upgrading;
    private int upgrades;

    SimulatedCluster(SimulationPlan plan, long seed) {
        this.plan = plan;
        this.limits = SeededSettings.limits(plan, seed);
        this.nodeLimits = limits;
        this.services = SeededSettings.services(plan, seed);
        this.random = new SeededRandom(seed);

        this.time = new VirtualTime(this);
        this.tracer = new Tracer(plan.trace, time);
        this.byzantine = new ByzantineAssignment(plan, seed, tracer);
        this.genesis = genesis(plan, byzantine);
        this.invariants = newInvariants();
        this.restarts = random.split();
        this.network = new SimulatedNetwork(
                time,
                random.split(),
                plan.nodes,
                plan.clients + (plan.hostileClient ? 1 : 0),
                limits.connectionOutboundBytes());
        network.distance(plan.delayNanos, plan.bytesPerSecond);
        network.observe(this);
        this.context = new GroupContext(Bytes.wrap(new byte[GroupContext.CLUSTER_ID_LENGTH]), GROUP, 0);
        this.codec = new SnapshotCodec(plan.protocol.codec());
        this.settings = SeededSettings.draw(plan.settings, random.split(), random.split());
        for (int node = 1; node <= plan.nodes; node++) {
            nodes.add(new SimulatedNode(node, this));
        }
    }

    private Invariants newInvariants() {
        return new Invariants(
                plan.nodes,
                time::now,
                plan.protocol.promises(),
                plan.workload.model().get(),
                new ClientKeys(plan.signatures.verifier(), new TreeSet<>(genesis.clientKeys())));
    }

    private static Membership genesis(SimulationPlan plan, ByzantineAssignment byzantine) {
        List<Member> members = new ArrayList<>();
        for (int node = 1; node <= plan.nodes; node++) {
            members.add(new Member(node, plan.signatures.keyOf(node)));
        }
        List<Bytes> clients = new ArrayList<>();
        for (int client = 0; client < plan.clients; client++) {
            clients.add(plan.signatures.keyOf(plan.nodes + 1L + client));
        }
        if (byzantine.any() || plan.hostileClient) {
            clients.add(plan.signatures.keyOf(byzantine.colludingClient()));
        }
        return new Membership(0, members, clients);
    }

    Limits nodeLimits() {
        return nodeLimits;
    }

    /** Whether nodes that start now have another version of the state machine. */
    boolean newBuild() {
        return nodeLimits != limits;
    }

    /** The services of a node that starts now, or null. An upgrade adds the counters. */
    @Nullable
    Services newServices() {
        List<String> names = newBuild() ? List.of(LockProvider.NAME, CounterProvider.NAME) : List.of(LockProvider.NAME);
        return services
                ? new ServiceCatalog(List.of(new LockProvider(), new CounterProvider())).mount(names, nodeLimits)
                : null;
    }

    /** Nodes that start from now on get limits under which the same commands have other results. */
    void upgrade() {
        nodeLimits = nodeLimits == limits ? SeededSettings.other(limits, plan) : limits;
        upgrades++;
    }

    List<Incarnation> incarnations() {
        return nodes.stream().map(SimulatedNode::incarnation).toList();
    }

    /** Whether the leader omits its own pauses from cluster time. */
    boolean omitsPauses() {
        return plan.protocol.name().equals("raft");
    }

    long electionNanos() {
        return settings.durationNanos("raft.election-timeout", "500ms");
    }

    /** A copy of a disk fits only the limits under which it was made. */
    int upgrades() {
        return upgrades;
    }

    /** While an operator changes the limits, a node may refuse to start with them. */
    boolean upgrading() {
        return upgrading;
    }

    void upgrading(boolean begins) {
        upgrading = begins;
    }

    /** Whether the only faults are those that clients cause. */
    boolean onlyClientFaults() {
        return !byzantine.any()
                && EnumSet.of(FaultKind.CLIENT_FLOOD, FaultKind.SLOW_READER).containsAll(plan.faults);
    }

    /** The invariants for {@code node}. A Byzantine replica gets its own, whose violations have no effect. */
    Invariants invariantsFor(int node) {
        return byzantine.contains(node) ? newInvariants() : invariants;
    }

    List<SimulatedNode> correctNodes() {
        return nodes.stream().filter(n -> !byzantine.contains(n.number)).toList();
    }

    /** Starts {@code node} again after a random time between the two; harmless if it runs by then. */
    void restartLater(SimulatedNode node, long soonest, long latest) {
        time.after(restarts.between(soonest, latest), null, Activity.CONTROL, () -> {
            node.disk.faults().full = false;
            node.start();
        });
    }

    @Override
    public void sent(int from, int to, Frame frame) {
        time.fold(frame.length() * 64L + to);
        boolean correct = !byzantine.contains(from);
        if (frame.kind() != Frame.Kind.PEER || (!correct && !tracer.on())) {
            return;
        }
        try {
            Envelope envelope = Envelope.parse(frame);
            if (!invariants.replication.isPromise(envelope.kind()) && !tracer.on()) {
                return;
            }
            Message message = envelope.decode(codec, limits);
            if (tracer.on()) {
                tracer.line(from, "send", "to=" + to + " " + message);
            }
            if (correct) {
                invariants.replication.sent(
                        from, message, nodes.get(from - 1).monitor.image());
            }
        } catch (MalformedException | BadSignatureException e) {
            if (correct) {
                invariants.checks.violated(
                        "frames-well-formed", "node " + from + " sends a malformed frame: " + e.getMessage());
            } else {
                tracer.line(from, "send", "to=" + to + " a malformed frame: " + e.getMessage());
            }
        }
    }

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

    /**
     * The settings that a seed chooses, so that options which only some runs use meet all faults. The plan has
     * priority.
     */
    static final class SeededSettings {
        /** The most that simulated clocks drift. */
        static final long MAX_DRIFT_PPM = 50_000;

        /** Too often and too little log for a real cluster: 20 seconds must contain many compactions and transfers. */
        private static final String[] SNAPSHOT_EVERY = {"5", "20", "60", "200", "1000000"};

        private static final String[] TRAILING_LOG = {"1", "2KiB", "64KiB", "256MiB"};
        private static final String[] TRANSFER_RATES = {"128KiB", "1MiB", "64MiB"};
        private static final String[] CHECKPOINTS = {"8", "16", "64"};
        /** A random source of its own, so that limits change nothing else in a seed. */
        private static final long LIMITS_SEED = 0x7469676874L;

        private static final int FEW_SESSIONS_EACH = 2;
        private static final Map<String, Integer> TIGHT = Map.of(
                "clientFrameBytes", 64 << 10,
                "bundleBytes", 2 << 10,
                "bundleCommands", 30,
                "batchBytes", 8 << 10,
                "pendingBytes", 24 << 10,
                "sessionPendingBytes", 6 << 10,
                "pendingReads", 60,
                "receivingBytes", 16 << 10);

        private SeededSettings() {}

        static Settings draw(Settings plan, RandomSource snapshots, RandomSource leases) {
            TreeMap<String, String> values = new TreeMap<>();
            values.put("snapshot.every-commands", SNAPSHOT_EVERY[snapshots.below(SNAPSHOT_EVERY.length)]);
            values.put("snapshot.trailing-log", TRAILING_LOG[snapshots.below(TRAILING_LOG.length)]);
            values.put("snapshot.transfer-rate", TRANSFER_RATES[snapshots.below(TRANSFER_RATES.length)]);
            values.put("pbft.checkpoint-interval", CHECKPOINTS[snapshots.below(CHECKPOINTS.length)]);
            values.putAll(plan.values());
            if (leases.chance(0.4) && !values.containsKey("raft.lease")) {
                values.put("raft.lease", "true");
                values.put("raft.max-clock-drift", Long.toString(MAX_DRIFT_PPM));
            }
            return Settings.of(values);
        }

        /**
         * Half of the seeds in which clients may flood the cluster get limits that a few hundred commands reach. So
         * BUSY, dropped work and disconnected readers meet all other faults.
         */
        static Limits limits(SimulationPlan plan, long seed) {
            RandomSource random = new SeededRandom(seed ^ LIMITS_SEED);
            boolean tight = plan.faults.contains(FaultKind.CLIENT_FLOOD) && random.chance(0.5);
            Limits limits = tight ? Limits.DEFAULTS.with(TIGHT) : Limits.DEFAULTS;
            // A group stores as many ended sessions as it may have open. With few, old requests meet the other defence.
            return plan.byzantineNodes > 0 && seed % 2 != 0 ? withFewSessions(limits, plan) : limits;
        }

        /** Not in the seeds with few sessions: lock clients need more. */
        static boolean services(SimulationPlan plan, long seed) {
            return plan.services && seed % 2 == 0;
        }

        /** Another number of sessions decides how many ended ones the state keeps. */
        static Limits other(Limits limits, SimulationPlan plan) {
            // An adversary that has more sessions than a lower limit allows would rightly keep all others out.
            return plan.byzantineNodes > 0 || plan.hostileClient
                    ? limits.with(Map.of("sessions", limits.sessions() + 1))
                    : withFewSessions(limits, plan);
        }

        /** Each client has its share, which an adversary cannot take. */
        private static Limits withFewSessions(Limits limits, SimulationPlan plan) {
            int all = FEW_SESSIONS_EACH * (plan.clients + 1);
            return limits.with(
                    Map.of("sessions", all, "sessionsPerClient", plan.byzantineNodes > 0 ? FEW_SESSIONS_EACH : all));
        }
    }
}
