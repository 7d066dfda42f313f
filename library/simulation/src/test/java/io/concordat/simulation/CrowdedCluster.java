package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.error.StartRefused;
import io.concordat.runtime.HostRuntime;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.disk.OpenDisk;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.invariants.DiskImage;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.transport.Frame;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes with more groups than there are election turns, in the simulator's time, network and disks. */
final class CrowdedCluster {
    static final Duration LONG = Duration.ofMinutes(2);

    final SimulatedCluster world;
    final int groups;
    final List<Member> members = new ArrayList<>();
    /** When a timer of the group last ran on any member. */
    final long[] expiredAt;
    /** How long each task of a loop takes, by its name. */
    private final Map<String, Long> stalledUntil = new TreeMap<>();

    private final Map<String, Long> machineNanos = new TreeMap<>();

    private final Hosting hosting;

    /** What a test puts in place of the usual parts of a member. */
    interface Hosting {
        default StateMachine machine(int node, int group, StateMachine usual) {
            return usual;
        }

        default @Nullable ChangeFeed changes(int node) {
            return null;
        }

        default int revision() {
            return Revisions.NEWEST;
        }

        default Disk disk(int node, Disk usual) {
            return usual;
        }
    }

    /** With the default settings, and {@code settings}. All members start at once. */
    CrowdedCluster(String protocol, int groups, Map<String, String> settings) {
        this(protocol, groups, settings, new Hosting() {});
    }

    CrowdedCluster(String protocol, int groups, Map<String, String> settings, Hosting hosting) {
        this.hosting = hosting;
        Map<String, String> all = new TreeMap<>(Map.of(
                "raft.lease", "false",
                "snapshot.every-commands", "200000",
                "snapshot.trailing-log", "256MiB",
                "snapshot.transfer-rate", "64MiB",
                "pbft.checkpoint-interval", "64"));
        all.putAll(settings);
        this.groups = groups;
        this.expiredAt = new long[groups];
        this.world = new SimulatedCluster(
                ScriptedChanges.plan(protocol, protocol.equals("raft") ? 3 : 4, all)
                        .with(plan -> plan.changes = Set.of()),
                1);
        world.network.admit((a, b) -> true);
        world.network.observe((from, to, frame) -> {}); // the invariants know only the groups of the plan
        for (int node = 1; node <= world.plan.nodes; node++) {
            members.add(new Member(node));
        }
        members.forEach(Member::start);
    }

    Member member(int node) {
        return members.get(node - 1);
    }

    long now() {
        return world.time.now();
    }

    void pass(long millis) {
        world.time.runUntil(now() + millis * MILLI);
        assertThat(world.invariants.checks.violations()).isEmpty();
    }

    long millisUntil(String what, BooleanSupplier done) {
        long began = now();
        while (!done.getAsBoolean() && now() - began < 2 * LONG.toNanos()) {
            pass(100);
        }
        assertThat(done.getAsBoolean()).as(what).isTrue();
        return (now() - began) / MILLI;
    }

    long millisUntilReady() {
        return millisUntil("all are ready", () -> members.stream().allMatch(each -> each.notReady() == 0));
    }

    /** Half a second after the start: the group that is last in the queues of all members, if they have queues. */
    int waitingGroup() {
        pass(500);
        return groups - 1;
    }

    void slowMachine(int group, long millis) {
        machineNanos.put("apply-" + Configurations.name(group), millis * MILLI);
    }

    /** As during one long command, the machines of a group with pooled loops begin no task for this time. */
    void stallMachine(int group, long millis) {
        String loop = "apply-" + Configurations.name(group);
        stalledUntil.put(loop, world.time.now() + millis * MILLI);
    }

    void slowImport(int group, long millis) {
        machineNanos.put("store-" + Configurations.name(group), millis * MILLI);
    }

    /** The most groups with a condition that one of {@code nodes} has in the next seconds. */
    long mostNotReady(int seconds, int... nodes) {
        long most = 0;
        for (int step = 0; step < 4 * seconds; step++) {
            pass(250);
            for (int node : nodes) {
                most = Math.max(most, member(node).notReady());
            }
        }
        return most;
    }

    /** How many Raft groups send heartbeats of their own. A sleeping group may send a message now and then too. */
    int groupsAwake() {
        Set<Integer> awake = groupsThatSend(250);
        awake.retainAll(groupsThatSend(250));
        return awake.size();
    }

    Set<Integer> groupsThatSend(long millis) {
        Set<Integer> awake = new TreeSet<>();
        world.network.observe((from, to, frame) -> {
            if (frame.kind() == Frame.Kind.PEER && frame.group() >= 0 && frame.group() < groups) {
                awake.add(frame.group());
            }
        });
        pass(millis);
        world.network.observe((from, to, frame) -> {});
        return awake;
    }

    /** What the member sends to the others is lost, and its connections stay open. */
    void silence(int node) {
        members.forEach(other -> world.network.link(node, other.number).faults().cut = true);
    }

    <T> T await(CompletableFuture<T> future) {
        millisUntil("the request ends", future::isDone);
        return future.join();
    }

    /** Returns who leads a second later. The result of the call would arrive on a real thread. */
    int transfer(int from, int group, int to) {
        CompletableFuture<?> unused = member(from).host.transferLeadership(group, to);
        pass(1_000);
        return member(from).host.status(group).leader();
    }

    int clientMachine() {
        return world.machines.client(0);
    }

    ClientCore client(int group) {
        return world.newClient(
                new Incarnation(clientMachine(), 1, "client"),
                world.plan.signatures.signer(clientMachine()),
                group,
                world.random.split());
    }

    /** In a session of its own, which ends. See {@link Alarm} for the commands. */
    CompletableFuture<Outcome> submit(int group, String command) {
        ClientCore client = client(group);
        return client.openSession(Duration.ofSeconds(60), LONG)
                .thenCompose(session -> session.submit(Bytes.utf8(command), LONG)
                        .thenCompose(outcome -> close(client, session).thenApply(closed -> outcome)));
    }

    private static CompletableFuture<Void> close(ClientCore client, ClientSession session) {
        return session.close(LONG).thenRun(client::close);
    }

    /** A number as a command sets a timer of so many milliseconds. Longer commands do nothing. */
    private final class Alarm implements StateMachine {
        private final int group;
        private StateMap<String> values;

        Alarm(int group) {
            this.group = group;
        }

        @Override
        public void open(KeyedState state) {
            values = new StateMap<>(state, "values", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            String millis = command.bytes().toUtf8();
            if (!millis.isEmpty() && millis.length() < 10) {
                values.put("due", Long.toString(command.clusterNanos() + Long.parseLong(millis) * MILLI));
            }
            return Bytes.EMPTY;
        }

        @Override
        public long nextDeadline() {
            return Long.parseLong(values.getOrDefault("due", "" + Long.MAX_VALUE));
        }

        @Override
        public void expire(Expiry due) {
            values.put("due", "" + Long.MAX_VALUE);
            expiredAt[group] = now();
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    /** One machine. */
    final class Member implements HostSetup.NodeFacts {
        final int number;
        final SimulatedDisk disk;
        final NodeClock clock;
        Incarnation process;
        ReplicaHost host;

        Member(int number) {
            this.number = number;
            this.clock = new NodeClock(world.time, world.random.nextLong() >>> 4);
            this.disk = new SimulatedDisk(world.time, world.random.split(), true, DiskImage.all(List.of()));
            this.process = new Incarnation(number, 0, "node-" + number);
            try (OpenDisk open = disk.open(process)) {
                for (int group = 0; group < groups; group++) {
                    GroupContext context = new GroupContext(world.context.cluster(), group, 0);
                    RecordLog.format(open, context, world.first().membership(), number);
                }
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            process.end();
        }

        void start() {
            process = new Incarnation(number, process.number() + 1, "node-" + number);
            try {
                OpenDisk open = disk.open(process);
                host = ReplicaHost.start(new HostSetup(
                        number,
                        world.context.cluster(),
                        world.first().membership(),
                        true,
                        EpochStart.of(world.first().withRevision(hosting.revision())),
                        world.limits,
                        world.plan.protocol,
                        IntStream.range(0, groups)
                                .mapToObj(id -> new HostedGroup(
                                        id,
                                        Configurations.name(id),
                                        () -> hosting.machine(number, id, new Alarm(id)),
                                        hosting.changes(number)))
                                .toList(),
                        hosting.disk(number, open),
                        world.network.transport(number, process),
                        new SlowMachines(process, clock),
                        world.plan.signatures.signer(number),
                        world.plan.signatures.verifier(),
                        this));
                open.opened();
            } catch (IOException | StartRefused e) {
                throw new IllegalStateException(e);
            }
        }

        void stop() {
            CompletableFuture<Void> stopped = new CompletableFuture<>();
            host.stop(() -> stopped.complete(null));
            await(stopped);
            crash();
        }

        void crash() {
            process.end();
            disk.processDied();
            world.network.processDied(number);
        }

        /** Groups with a condition. One is enough to fail {@code /readyz}. */
        long notReady() {
            return process.alive()
                    ? host.conditions().stream()
                            .map(Condition::group)
                            .distinct()
                            .count()
                    : 0;
        }

        long term(int group) {
            return host.metrics(group).getTerm();
        }

        @Override
        public double cpuSeconds() {
            return 0;
        }

        @Override
        public boolean tls() {
            return true;
        }

        @Override
        public boolean sync() {
            return true;
        }

        @Override
        public void failed(String reason) {
            world.invariants.checks.violated("node-stays-up", reason);
        }
    }

    private final class SlowMachines implements HostRuntime {
        private final Incarnation process;
        private final HostRuntime real;

        SlowMachines(Incarnation process, NodeClock clock) {
            this.process = process;
            this.real = new SimulatedRuntime(world.time, process, clock, world.random.split());
        }

        @Override
        public Loop newPooledLoop(String name) {
            Loop loop = real.newLoop(name);
            return new Loop() {
                @Override
                public void execute(Runnable task) {
                    Long nanos = machineNanos.get(name);
                    long stall = stalledUntil.getOrDefault(name, -1L) - world.time.now();
                    if (stall >= 0) {
                        world.time.after(stall, process, Activity.LOOP, () -> loop.execute(task));
                    } else if (nanos == null) {
                        loop.execute(task);
                    } else {
                        world.time.after(nanos, process, Activity.LOOP, () -> loop.execute(task));
                    }
                }

                @Override
                public Timer schedule(long delayNanos, Runnable task) {
                    return loop.schedule(delayNanos, task);
                }
            };
        }

        @Override
        public Clock clock() {
            return real.clock();
        }

        @Override
        public RandomSource random() {
            return real.random();
        }

        @Override
        public Loop newLoop(String name) {
            return name.startsWith("store-") ? newPooledLoop(name) : real.newLoop(name);
        }

        @Override
        public Executor pool() {
            return real.pool();
        }

        @Override
        public void close() {}
    }
}
