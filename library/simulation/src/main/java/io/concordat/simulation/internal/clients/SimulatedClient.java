package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.client.internal.StatePoint;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.client.internal.waiting.AwaitedRequest;
import io.concordat.client.internal.waiting.ClientWaits;
import io.concordat.crypto.Signer;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.Workload;
import io.concordat.simulation.internal.byzantine.HostileDialer;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.invariants.ExecutionInvariants.CommandPosition;
import io.concordat.simulation.internal.invariants.Invariants;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client machine that runs the production client. It opens sessions, submits commands and reads at its own pace,
 * crashes and returns, and compares every answer with what replicas have executed.
 */
public final class SimulatedClient {
    /** PBFT needs five messages one after another, and a request may wait as long for those before it. */
    private static final long ONE_WAY_TRIPS = 10;

    private static final long MILLI = 1_000_000;
    private static final int MAX_IN_FLIGHT = 16;

    /** The share of a client's turns that begin with large commands, in seeds that have them. */
    private static final double LARGE_BURSTS = 0.02;

    /** As much as lies between the largest command and the largest bundle. The command itself fits into it. */
    private static final int AROUND_PADDING = 4 << 10;

    /** The pace in a busy seed, whose load must stay near half of the capacity. */
    private static final long BESIDE_LOAD_MILLIS = 400;

    /**
     * A lost proposal, the complaints, VIEW-CHANGE, NEW-VIEW, the fetch of a prepared batch and the votes on it, which
     * take two trips each, and the forward to the next primary.
     */
    private static final int TRIPS_BETWEEN_TURNS = 9;

    /** By then the cluster has its first leader. */
    private static final long FIRST_LEADER = 4_000 * MILLI;

    private final SimulatedCluster cluster;
    private final int group;
    private final Invariants invariants;
    private final int machine;
    private final boolean small;
    private final ClientBehaviour behaviour;
    private final Tally tally;
    private final Workload.Source source;
    private final RandomSource random;
    private final NodeClock clock;
    private final long pace;
    private final double reads;
    private final boolean readsFromAnyNode;
    private final @Nullable SimulatedListener listener;

    private Incarnation incarnation;
    private @Nullable ClientCore client;
    private @Nullable ClientSession session;
    private long timeToLive;
    private long pausedUntil;
    private final List<CompletableFuture<?>> transfers = new ArrayList<>();
    private @Nullable SimulatedServiceClient services;
    private @Nullable SimulatedLimiterClient limiter;
    private @Nullable StaleReader staleReader;
    private @Nullable ClientWaits waits;
    private boolean opening;
    private boolean quiet;
    private boolean rests;
    /** Other calls are probes, which measure how soon the cluster answers. */
    private boolean actsByItself;

    private int inFlight;
    private long commands;

    /** How the operations of all clients ended. */
    public static final class Tally {
        public long asked;
        public long replied;
        public long refused;
        public long unknown;
    }

    /**
     * All clients of group 0.
     *
     * @param behaviours one for each client
     */
    public static List<SimulatedClient> all(
            SimulatedCluster cluster, Tally tally, Supplier<ClientBehaviour> behaviours) {
        List<SimulatedClient> clients = new ArrayList<>();
        for (int i = 0; i < cluster.plan.clients; i++) {
            clients.add(new SimulatedClient(
                    cluster, SimulatedCluster.GROUP, cluster.machines.client(i), tally, behaviours.get()));
        }
        return clients;
    }

    /** The one client of another group. It has the key of the first client of group 0. */
    public static SimulatedClient ofGroup(SimulatedCluster cluster, int group, Tally tally) {
        return new SimulatedClient(
                cluster, group, cluster.machines.clientOfGroup(group), tally, ClientBehaviour.CORRECT);
    }

    /** It has that key too, and sends only what {@link OpenLoad} gives it. */
    static SimulatedClient ofLoad(SimulatedCluster cluster, int number, int group, Tally tally) {
        SimulatedClient client = new SimulatedClient(
                cluster, group, cluster.machines.clientOfLoad(number), tally, ClientBehaviour.CORRECT);
        client.rest(true);
        return client;
    }

    private SimulatedClient(SimulatedCluster cluster, int group, int machine, Tally tally, ClientBehaviour behaviour) {
        this.group = group;
        this.invariants = cluster.invariantsOf(group);
        this.cluster = cluster;
        this.behaviour = behaviour;
        // The last client neither floods nor stops reading: it must be served beside the others.
        this.small = cluster.plan.clients > 1 && machine == cluster.machines.client(cluster.plan.clients - 1);
        this.machine = machine;
        this.tally = tally;
        this.source = cluster.plan.workload.command().forClient();
        this.random = cluster.random.split();
        this.clock = new NodeClock(cluster.time, random.nextLong() >>> 4);
        // Stale answers appear when one client reads quickly on one side while another writes on the other.
        long millis = random.chance(0.3) ? random.between(4, 15) : random.between(10, 150);
        this.pace = (cluster.plan.load == null ? millis : BESIDE_LOAD_MILLIS) * MILLI;
        this.reads = random.between(1, 9) / 10.0;
        this.readsFromAnyNode = random.chance(0.5);
        boolean listens =
                cluster.plan.listeners && (group != SimulatedCluster.GROUP || machine == cluster.machines.client(0));
        this.listener = listens ? new SimulatedListener(cluster, machine, invariants) : null;
        this.incarnation = new Incarnation(machine, 0, name());
        incarnation.end();
        cluster.epochs.onInForce(configuration -> replaceUselessFiles());
    }

    /** A client that knows no remaining member needs new files, and a restart. */
    private void replaceUselessFiles() {
        if (up() && !cluster.epochs.leadsToCluster(client().history())) {
            crash(MILLI);
        }
    }

    public int group() {
        return group;
    }

    private boolean knows(int node) {
        return client().nodes().contains(node);
    }

    private static int anyMember(ClientCore client, RandomSource random) {
        List<Integer> members = client.allMembers();
        return members.get(random.below(members.size()));
    }

    /** The correct learners that {@code client} has heard of. A reader trusts the learner that it names. */
    static List<Integer> correctLearners(SimulatedCluster cluster, ClientCore client) {
        return client.allMembers().stream()
                .filter(node -> !client.nodes().contains(node) && !cluster.byzantine.contains(node))
                .toList();
    }

    private String name() {
        return "client-" + machine;
    }

    public int inFlight() {
        return inFlight;
    }

    public ClientCore client() {
        return Objects.requireNonNull(client, "started");
    }

    public boolean up() {
        return incarnation.alive();
    }

    public void start() {
        if (incarnation.alive()) {
            return;
        }
        Incarnation next = new Incarnation(machine, incarnation.number() + 1, name());
        incarnation = next;
        pausedUntil = 0;
        transfers.clear();
        inFlight = 0;
        session = null;
        opening = false;
        boolean hasOwnKey = machine < cluster.machines.hostile();
        Signer key = cluster.plan.signatures.signer(hasOwnKey ? machine : cluster.machines.client(0));
        client = cluster.newClient(
                cluster.network.dialer(machine, next, key.publicKey()),
                key,
                group,
                new SimulatedRuntime(cluster.time, next, clock, random.split()),
                task -> cluster.time.after(1 + random.nextLong(20_000), next, Activity.WORKLOAD, task));
        if (cluster.services && hasOwnKey) {
            services = new SimulatedServiceClient(client, next.toString(), invariants.locks);
            limiter = cluster.plan.limiter ? new SimulatedLimiterClient(client, invariants.rates) : null;
        }
        staleReader = cluster.plan.staleReads ? new StaleReader(cluster, group, client, random) : null;
        waits = cluster.plan.waitingCalls ? new ClientWaits(client) : null;
        if (listener != null) {
            listener.start(client, next);
        }
        tick();
    }

    /** The index up to which it has the changes of its group; {@link Long#MAX_VALUE} if it does not listen. */
    public long listenedThrough() {
        return listener == null ? Long.MAX_VALUE : listener.last();
    }

    /** How many events of its session it has not received. */
    public long missingEvents() {
        return session == null || !session.usable() ? 0 : invariants.clients.undelivered(session.id());
    }

    public void crash(long downNanos) {
        Incarnation dying = incarnation;
        if (session != null) {
            invariants.clients.orphaned(session.id(), timeToLive);
        }
        dying.end();
        cluster.network.clientGone(dying);
        cluster.time.after(downNanos, null, Activity.CONTROL, this::start);
    }

    public void pause(long nanos) {
        pausedUntil = Math.max(pausedUntil, cluster.time.now() + nanos);
        incarnation.freezeUntil(cluster.time.now() + nanos);
    }

    public void suspend(long nanos) {
        clock.suspend(incarnation, nanos);
        pause(nanos);
    }

    public NodeClock clock() {
        return clock;
    }

    /** Tasks that a pause has delayed run at this time, also after the end of the faults. */
    public long pausedUntil() {
        return pausedUntil;
    }

    /** The transfer may be refused, as for a learner, or its answer lost. The invariants check all that must hold. */
    public void transferLeadership(int node) {
        transfers.add(Administration.through(client()).transferLeadership(node, Duration.ofSeconds(2)));
    }

    public boolean transfersLeadership() {
        return up() && !transfers.stream().allMatch(CompletableFuture::isDone);
    }

    /** Opens many sessions at once, sends all commands in each, and closes them. */
    public void flood(int sessions, int commandsEach) {
        if (!incarnation.alive()) {
            return;
        }
        for (int i = 0; i < sessions; i++) {
            long timeout = random.between(300, 5_000) * MILLI;
            client().openSession(Duration.ofMillis(random.between(2_000, 15_000)), Duration.ofNanos(timeout))
                    .whenComplete((opened, failure) -> {
                        for (int c = 0; opened != null && c < commandsEach; c++) {
                            submit(opened, 0, timeout, outcome -> {});
                        }
                        if (opened != null) {
                            opened.close(Duration.ofSeconds(2));
                        }
                    });
        }
    }

    /** Sends no new operations on its own for a while. */
    public void rest(boolean begins) {
        rests = begins;
    }

    /** Does not read from its connections for a while. */
    public void stopReading(long nanos) {
        cluster.network.reads(machine, false);
        cluster.time.after(nanos, null, Activity.FAULT, () -> cluster.network.reads(machine, true));
    }

    /** Ends all faults of this client. It sends no new operations on its own. */
    public void quiesce() {
        quiet = true;
        cluster.network.reads(machine, true);
        incarnation.thaw();
        clock.resume();
        start();
    }

    private void tick() {
        cluster.time.after(1 + random.nextLong(2 * pace), incarnation, Activity.WORKLOAD, () -> {
            tick();
            if (services != null) {
                services.step(quiet || rests, session);
            }
            if (limiter != null) {
                limiter.step(quiet || rests, session);
            }
            if (!quiet && !rests && inFlight < MAX_IN_FLIGHT) {
                actsByItself = true;
                act();
                actsByItself = false;
            }
        });
    }

    private void act() {
        if (cluster.plan.largeCommands && random.chance(LARGE_BURSTS)) {
            writeLargeCommands();
        }
        int burst = random.chance(0.1) ? random.below(6) + 1 : 1;
        for (int i = 0; i < burst; i++) {
            long timeout = random.between(300, 5_000) * MILLI + travelling();
            if (random.chance(0.05)) {
                compareState(anyMember(client(), random), index -> {});
            } else if (random.chance(reads)) {
                read(timeout, outcome -> {});
            } else {
                write(timeout, outcome -> {});
            }
        }
        if (session != null && random.chance(0.01)) {
            closeSession();
        }
    }

    /** Together they often exceed the limit of the session. */
    private void writeLargeCommands() {
        int largest = Math.max(0, cluster.limits.bundleBytes() - AROUND_PADDING);
        for (int left = 1 + random.below(4); left > 0; left--) {
            write(largest >> random.below(5), random.between(300, 5_000) * MILLI + travelling(), outcome -> {});
        }
    }

    public void closeSession() {
        if (session != null) {
            session.close(Duration.ofSeconds(2));
            session = null;
        }
    }

    /** Passes on how many bytes {@code node} holds for clients, or -1. */
    public void pendingBytes(int node, LongConsumer bytes) {
        status(node).whenComplete((status, failure) -> bytes.accept(status == null ? -1 : status.getPendingBytes()));
    }

    public int machine() {
        return machine;
    }

    /** Fails for a node of an epoch that this client has yet to learn. */
    private CompletableFuture<StatusReply> status(int node) {
        return client().allMembers().contains(node)
                ? client().status(node, 0, Duration.ofSeconds(1))
                : CompletableFuture.failedFuture(new IllegalStateException("node " + node + " is not known yet"));
    }

    /** Compares the state root of {@code node} with those of others, and passes on its index, or -1. */
    public void compareState(int node, LongConsumer index) {
        status(node).whenComplete((status, failure) -> {
            if (status == null || status.getStateHash().isEmpty()) {
                index.accept(-1L);
                return;
            }
            if (!cluster.byzantine.contains(node)) {
                invariants.root(
                        node,
                        StatePoint.of(status),
                        Bytes.wrap(status.getStateHash().toByteArray()));
            }
            index.accept(status.getStateIndex());
        });
    }

    /** Submits a new command; refused without a session, which is opened then. */
    public void write(long timeoutNanos, Consumer<Outcome> then) {
        write(0, timeoutNanos, then);
    }

    /** As above, and {@code padding} bytes longer. */
    public void write(int padding, long timeoutNanos, Consumer<Outcome> then) {
        ClientSession open = session;
        if (open == null || !open.usable()) {
            openSession(timeoutNanos);
            then.accept(new Outcome.Refused("NO_SESSION", "not open yet"));
            return;
        }
        submit(open, padding, timeoutNanos, then);
    }

    private void submit(ClientSession open, int padding, long timeoutNanos, Consumer<Outcome> then) {
        long id = machine * 1_000_000_000L + ++commands;
        Bytes command = source.next(random);
        Bytes sent = PaddedCommands.of(id, padding, command);
        long begun = begin();
        long sentAt = cluster.time.now();
        AwaitedRequest request = new AwaitedRequest(
                sent, true, 0, (bytes, timeout) -> behaviour.submit(open, bytes, timeout, cluster.time.now()));
        call(request, timeoutNanos).whenComplete((outcome, failure) -> {
            finish(() -> "command " + id, sentAt, outcome);
            if (outcome instanceof Outcome.Reply reply) {
                replied(id, begun, command, reply.bytes());
            } else if (outcome instanceof Outcome.Refused refused) {
                invariants.clients.refused(id);
                if (refused.code().startsWith("SESSION")) {
                    session = null;
                }
            }
            then.accept(outcome);
        });
    }

    private CompletableFuture<Outcome> call(AwaitedRequest request, long timeoutNanos) {
        Duration timeout = Duration.ofNanos(timeoutNanos);
        boolean mayWait = actsByItself && cluster.first().revision() >= Revisions.WAITING_CALLS;
        return waits != null && mayWait && random.chance(1 / 3.0)
                ? waits.await(request, timeout)
                : request.sender().apply(request.bytes(), timeout);
    }

    private long begin() {
        inFlight++;
        tally.asked++;
        return invariants.clients.begins();
    }

    private void finish(Supplier<String> what, long sentAt, Outcome outcome) {
        inFlight--;
        if (small && waits == null && cluster.onlyClientFaults() && sentAt > FIRST_LEADER) {
            invariants.clients.served(what.get(), outcome, cluster.time.now() - sentAt - travelling());
        }
        if (cluster.tracer.on()) {
            cluster.tracer.line(machine, "answer", what.get() + " -> " + outcome);
        }
        if (outcome instanceof Outcome.Reply) {
            tally.replied++;
        } else if (outcome instanceof Outcome.Refused) {
            tally.refused++;
        } else {
            tally.unknown++;
        }
    }

    private void replied(long id, long begun, Bytes command, Bytes reply) {
        try {
            ByteReader in = new ByteReader(reply);
            CommandPosition position = new CommandPosition(in.u64(), in.u32());
            Bytes result = in.raw(in.remaining());
            invariants.clients.answered(() -> "command " + id, begun, position.order(), false);
            readStale(position.index());
            Bytes executed = invariants.execution.resultAt(position);
            if (!result.equals(executed)) {
                invariants.checks.violated(
                        "reply-was-executed",
                        "command " + id + " got " + result + " from " + position + ", where the result was "
                                + executed);
            }
            source.replied(command, result);
        } catch (MalformedException e) {
            invariants.checks.violated("reply-well-formed", "command " + id + ": " + reply);
        }
    }

    public void read(long timeoutNanos, Consumer<Outcome> then) {
        Bytes query = cluster.plan.workload.query().next(random);
        read(query, readingNode(), timeoutNanos, outcome -> {
            if (outcome instanceof Outcome.Reply reply && reply.bytes().length() >= Long.BYTES) {
                readStale(reply.bytes().u64(0));
            }
            then.accept(outcome);
        });
    }

    /** As {@link #read}, at a learner, and without a stale read afterwards. */
    public void readAt(int learner, long timeoutNanos, Consumer<Outcome> then) {
        int node = client().allMembers().contains(learner) ? learner : 0;
        read(cluster.plan.workload.query().next(random), node, timeoutNanos, then);
    }

    private int readingNode() {
        List<Integer> learners = correctLearners(cluster, client());
        if (!learners.isEmpty() && random.chance(0.5)) {
            return learners.get(random.below(learners.size()));
        }
        int node = readsFromAnyNode && random.chance(0.5) ? anyMember(client(), random) : 0;
        return knows(node) || learners.contains(node) ? node : 0;
    }

    private void read(Bytes query, int node, long timeoutNanos, Consumer<Outcome> then) {
        invariants.clients.asks(query);
        long begun = begin();
        long sentAt = cluster.time.now();
        long onOwnClock = clock.monotonicNanos();
        int learner = client().isLearner(node) ? node : 0;
        call(new AwaitedRequest(query, false, learner, (bytes, timeout) -> query(bytes, node, timeout)), timeoutNanos)
                .whenComplete((outcome, failure) -> {
                    finish(() -> "query " + query, sentAt, outcome);
                    if (!cluster.decisions.newest().hasRemoved(group)) {
                        invariants.clients.readEnded(outcome, clock.monotonicNanos() - onOwnClock, timeoutNanos);
                    }
                    if (outcome instanceof Outcome.Reply reply) {
                        answered(query, begun, reply.bytes());
                    }
                    then.accept(outcome);
                });
    }

    /** Half of the reads at a follower go as those of its own program do. */
    private CompletableFuture<Outcome> query(Bytes query, int node, Duration timeout) {
        return cluster.find(node)
                .flatMap(SimulatedNode::host)
                .map(host -> new EmbeddedMember(host, node, group))
                .filter(member -> member.isUpToDateFollower() && random.chance(0.5))
                .map(member -> member.through(client(), timeout).query(query))
                .orElseGet(() -> behaviour.query(client(), query, node, timeout, cluster.time.now()));
    }

    private void answered(Bytes query, long begun, Bytes answer) {
        try {
            ByteReader in = new ByteReader(answer);
            long index = in.u64();
            invariants.clients.answered(() -> "query " + query, begun, CommandPosition.afterBatch(index), true);
            invariants.clients.read(index, query, in.raw(in.remaining()));
        } catch (MalformedException e) {
            invariants.checks.violated("reply-well-formed", "query " + query + ": " + answer);
        }
    }

    private void readStale(long repliedAt) {
        if (staleReader != null) {
            staleReader.replied(repliedAt);
        }
    }

    /** How long the messages of one request travel, at most. */
    private long travelling() {
        Configuration first = cluster.first();
        boolean rotates = Rotation.rotates(first.roster(), first.settings(), Configurations.name(group));
        return (ONE_WAY_TRIPS + (rotates ? TRIPS_BETWEEN_TURNS : 0)) * cluster.plan.delayNanos;
    }

    private void openSession(long timeoutNanos) {
        if (opening) {
            return;
        }
        opening = true;
        EventReceiver receiver = new EventReceiver();
        long nanos = random.between(2_000, 15_000) * MILLI;
        client().openSession(Duration.ofNanos(nanos), Duration.ofNanos(timeoutNanos), receiver)
                .whenComplete((opened, failure) -> {
                    opening = false;
                    session = opened;
                    timeToLive = nanos;
                    receiver.of = opened;
                });
    }

    private final class EventReceiver implements SessionListener {
        private @Nullable ClientSession of;

        @Override
        public void event(long number, Bytes event) {
            if (of != null) {
                invariants.clients.delivered(of.id(), number, event);
            }
        }

        @Override
        public void lost(String code) {
            if (Objects.equals(session, of)) {
                session = null;
            }
        }
    }

    /**
     * How a simulated client sends operations and reads the answers. Tests replace it, to show that the invariants
     * detect incorrect clients.
     */
    public interface ClientBehaviour {
        ClientBehaviour CORRECT = new ClientBehaviour() {};

        /** @param nanos virtual time */
        default CompletableFuture<Outcome> submit(ClientSession session, Bytes command, Duration timeout, long nanos) {
            return session.submit(command, timeout);
        }

        /**
         * @param node the node to ask; 0 for the leader
         * @param nanos virtual time
         */
        default CompletableFuture<Outcome> query(
                ClientCore client, Bytes query, int node, Duration timeout, long nanos) {
            return client.query(query, node, timeout);
        }
    }

    /**
     * An enrolled client that sends what no correct client sends: the production client, behind connections that change
     * any field. Its answers are ignored. Other clients must be served as before.
     */
    public static final class HostileClient {
        private static final long MILLI = 1_000_000;
        private static final long OWN_SEED = 0x686F7374696C65L;

        private final SimulatedCluster cluster;
        private final RandomSource random;
        private final Incarnation incarnation;
        private final HostileDialer dialer;
        private final ClientCore client;
        private @Nullable ClientSession session;

        public HostileClient(SimulatedCluster cluster, long seed) {
            this.cluster = cluster;
            this.random = new SeededRandom(seed ^ OWN_SEED);
            int machine = (int) cluster.byzantine.colludingClient();
            this.incarnation = new Incarnation(machine, 1, "hostile-client");
            Signer key = cluster.plan.signatures.signer(machine);
            this.dialer = new HostileDialer(
                    cluster.network.dialer(machine, incarnation, key.publicKey()),
                    key,
                    cluster.time::now,
                    cluster.byzantine.scope(machine));
            cluster.network.denyAdministration(machine);
            NodeClock clock = new NodeClock(cluster.time, random.nextLong() >>> 4);
            this.client = cluster.newClient(
                    dialer,
                    key,
                    SimulatedCluster.GROUP,
                    new SimulatedRuntime(cluster.time, incarnation, clock, random.split()),
                    Runnable::run);
            tick();
        }

        public void stop() {
            incarnation.end();
            cluster.network.clientGone(incarnation);
        }

        public SortedMap<String, SortedMap<String, Long>> changedFields() {
            return dialer.changedFields();
        }

        private void tick() {
            cluster.time.after(random.between(5, 100) * MILLI, incarnation, Activity.WORKLOAD, () -> {
                act();
                tick();
            });
        }

        private void act() {
            Duration timeout = Duration.ofMillis(random.between(100, 2_000));
            int node = anyMember(client, random);
            ClientSession open = session;
            CompletableFuture<?> unused;
            switch (random.below(10)) {
                case 0 -> unused = client.query(cluster.plan.workload.query().next(random), timeout);
                case 1 -> unused = client.query(cluster.plan.workload.query().next(random), node, timeout);
                case 2 -> unused = client.status(node, 0, timeout);
                default -> {
                    if (open == null || !open.usable() || random.chance(0.05)) {
                        unused = client.openSession(Duration.ofMillis(random.between(500, 5_000)), timeout)
                                .thenAccept(opened -> session = opened);
                    } else if (random.chance(0.02)) {
                        unused = open.close(timeout);
                    } else {
                        unused = open.submit(cluster.byzantine.command(), timeout);
                    }
                }
            }
        }
    }
}
