package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.cpu.Costs;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.protocol.ForwardingProtocol;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A group with a slow state machine and the default settings, and callers that do not wait. In virtual time. */
final class OverloadedGroup {
    static final long SECOND = 1_000_000_000;

    final SimulatedCluster world;
    /** How often each outcome has arrived, by its name. */
    final Map<String, Integer> outcomes = new TreeMap<>();
    /** The outcomes for a further client, which submits a command every five seconds. */
    final Map<String, Integer> quietOutcomes = new TreeMap<>();
    /** All that a member has had. */
    final Set<String> conditions = new TreeSet<>();

    /** Under PBFT, the bundles in the log of node 1. */
    final List<Bundle> decided = new ArrayList<>();
    /** What node 4 forwards to node 1 in its next step, as only a Byzantine member would. */
    final List<Bundle> forwardsOfLastMember = new ArrayList<>();

    /** The timeout of the commands that are submitted from now on. */
    Duration timeout = Duration.ofSeconds(10);
    /** How long the last refused command has waited. */
    long refusedAfter;

    private final List<ClientSession> sessions = new ArrayList<>();
    private final ClientSession quiet;
    private final BitSet executed = new BitSet();
    private final BitSet refused = new BitSet();
    private int submitted;
    private int ignoresForwards;

    OverloadedGroup(String protocol, long commandMicros, int clients) {
        this(protocol, commandMicros, clients, false);
    }

    OverloadedGroup(String protocol, long commandMicros, int clients, boolean services) {
        this(protocol, commandMicros, clients, services, "5s");
    }

    /** For what one primary does in its view. */
    static OverloadedGroup withFixedPrimary(long commandMicros, int clients) {
        return new OverloadedGroup("pbft", commandMicros, clients, false, "off");
    }

    private OverloadedGroup(String protocol, long commandMicros, int clients, boolean services, String turn) {
        boolean raft = protocol.equals("raft");
        SimulationPlan plan = new SimulationPlan(raft ? new RaftFactory() : new MayIgnoreForwards());
        plan.nodes = raft ? 3 : 4;
        plan.clients = clients + 1;
        plan.faults = Set.of();
        plan.changes = Set.of();
        plan.cores = 4;
        plan.costs = new Costs(1, commandMicros * 1_000);
        plan.workload = Workload.of(NotesExecution::new, random -> Bytes.EMPTY, random -> Bytes.EMPTY);
        plan.settings = Settings.of(Map.of(
                "raft.lease",
                "false",
                "pbft.rotation-interval",
                turn,
                "snapshot.every-commands",
                "200000",
                "snapshot.trailing-log",
                "256MiB",
                "snapshot.transfer-rate",
                "64MiB",
                "pbft.checkpoint-interval",
                "64"));
        plan.services = services;
        world = new SimulatedCluster(plan, services ? 2 : 1); // only even seeds have services
        world.nodes.forEach(SimulatedNode::format);
        world.nodes.forEach(SimulatedNode::start);
        world.time.runUntil(3 * SECOND);
        List<CompletableFuture<ClientSession>> opening =
                IntStream.rangeClosed(0, clients).mapToObj(this::open).toList();
        pass(2);
        opening.forEach(session -> sessions.add(session.getNow(null)));
        quiet = sessions.remove(clients);
    }

    private CompletableFuture<ClientSession> open(int client) {
        return newClient(client).openSession(Duration.ofSeconds(60), timeout);
    }

    ClientCore newClient(int client) {
        int machine = world.machines.client(client);
        return world.newClient(
                new Incarnation(machine, 1, "client"), world.plan.signatures.signer(machine), 0, world.random.split());
    }

    /** From now on, commands arrive at random clients, in clumps at most a millisecond apart if there are many. */
    void offer(long perSecond) {
        long clump = Math.max(1, perSecond / 1_000);
        after(1 + world.random.nextLong(2 * clump * SECOND / perSecond), () -> {
            ClientSession session = sessions.get(world.random.below(sessions.size()));
            for (int i = 0; i < clump; i++) {
                submit(session, outcomes);
            }
            offer(perSecond);
        });
    }

    void burst(int commands) {
        for (int i = 0; i < commands; i++) {
            submit(sessions.get(i % sessions.size()), outcomes);
        }
    }

    void startQuietClient() {
        after(SECOND, () -> submit(quiet, quietOutcomes));
        after(5 * SECOND, this::startQuietClient);
    }

    void letLeaderIgnoreQuietClient() {
        ignoresForwards = leader().number;
        world.network
                .link(world.machines.client(sessions.size()), ignoresForwards)
                .faults()
                .cut = true;
    }

    Bytes nextCommand() {
        submitted++;
        return PaddedCommands.of(submitted, 0, Bytes.utf8(Integer.toString(submitted)));
    }

    private void submit(ClientSession session, Map<String, Integer> tally) {
        Bytes command = nextCommand();
        int id = submitted;
        long began = world.time.now();
        CompletableFuture<?> unused = session.submit(command, timeout).thenAccept(outcome -> {
            String name = outcome.getClass().getSimpleName();
            if (outcome instanceof Outcome.Refused refusal) {
                name = refusal.code();
                refused.set(id);
                refusedAfter = world.time.now() - began;
            }
            tally.merge(name, 1, Integer::sum);
        });
    }

    void pass(int seconds) {
        for (int step = 0; step < 4 * seconds; step++) {
            world.time.runUntil(world.time.now() + SECOND / 4);
            world.nodes.forEach(node -> node.host()
                    .ifPresent(host -> host.conditions().forEach(condition -> conditions.add(condition.code()))));
        }
        assertThat(world.invariants.checks.violations()).isEmpty();
        assertThat(refused.intersects(executed))
                .as("a refused command was executed")
                .isFalse();
    }

    SimulatedNode leader() {
        return world.nodes.stream()
                .filter(node -> node.monitor.leads())
                .findFirst()
                .orElseThrow();
    }

    /** Changes of the leader that were no turn of the rotation. */
    long unplannedChanges() {
        return leader().monitor.unplannedChanges();
    }

    int count(String outcome) {
        return outcomes.getOrDefault(outcome, 0);
    }

    private void after(long nanos, Runnable task) {
        world.time.after(nanos, null, Activity.WORKLOAD, task);
    }

    private final class MayIgnoreForwards extends ProtocolFactory.Forwarding {
        MayIgnoreForwards() {
            super(new PbftFactory());
        }

        @Override
        public Protocol start(ProtocolStart start) {
            Protocol correct = new PbftFactory().start(start);
            return new ForwardingProtocol() {
                @Override
                protected Protocol delegate() {
                    return correct;
                }

                @Override
                public void step(long now, Event event, Effects out) {
                    boolean forward = event instanceof Event.Received received && received.message() instanceof Forward;
                    if (!forward || start.self() != ignoresForwards) {
                        correct.step(now, event, out);
                    }
                    if (start.self() == 4) {
                        forwardsOfLastMember.forEach(bundle -> out.add(new Effect.Send(
                                1, new Forward(bundle, correct.status().lastIndex() + 1), 0)));
                        forwardsOfLastMember.clear();
                    }
                    for (Effect effect : out.list()) {
                        if (start.self() == 1 && effect instanceof Effect.Apply apply) {
                            apply.entries()
                                    .forEach(entry ->
                                            decided.addAll(entry.batch().bundles()));
                        }
                    }
                }
            };
        }
    }

    private final class NotesExecution implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            executed.set(Integer.parseInt(command.bytes().toUtf8()));
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
