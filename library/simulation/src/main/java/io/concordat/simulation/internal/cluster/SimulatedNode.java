package io.concordat.simulation.internal.cluster;

import io.concordat.api.Condition;
import io.concordat.api.Outcome;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.InMemoryFolder;
import io.concordat.engine.internal.snapshot.DamagedStateException;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreTraces;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.simulation.internal.cpu.BilledProcess;
import io.concordat.simulation.internal.cpu.Costs;
import io.concordat.simulation.internal.cpu.MachineCpu;
import io.concordat.simulation.internal.cpu.MachineTime;
import io.concordat.simulation.internal.disk.OpenDisk;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.invariants.DiskImage;
import io.concordat.simulation.internal.machines.MemberMachines;
import io.concordat.simulation.internal.machines.SimulatedKeyedStore;
import io.concordat.simulation.internal.monitor.ReplicaMonitor;
import io.concordat.simulation.internal.monitor.StateDamage;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.ProcessCpu;
import io.concordat.simulation.internal.time.ProcessCpu.Work;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.ByzantineCounts;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.simulation.internal.world.FaultCounts;
import io.concordat.simulation.internal.world.SimulatedWorld;
import io.concordat.simulation.internal.world.WallClocks;
import io.concordat.transport.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One machine: its clock and disk, and its process from start to crash to start. */
public final class SimulatedNode {
    /** A NEW-VIEW of four members with a full window has about 800. */
    private static final int MAX_CHECKS = 1_500;

    public final int number;
    public final NodeClock clock;
    public final SimulatedDisk disk;
    public final NodeFiles files;
    /** The monitor of group 0. */
    public final ReplicaMonitor monitor;

    private final List<ReplicaMonitor> monitors = new ArrayList<>();
    private final Map<Integer, MemberMachines> machines = new TreeMap<>();
    private final SimulatedWorld world;

    private final boolean byzantine;
    private final @Nullable MachineCpu cpu;
    private Incarnation incarnation;
    private @Nullable SimulatedEpochHost epochs;
    private @Nullable ReplicaHost host;
    private @Nullable SimulatedRuntime runtime;
    private @Nullable Runnable ifStoreIsNewer;
    private boolean mayFail;
    private boolean stopping;
    private boolean codeChanged;
    private boolean destroyed;
    private boolean lossAsLearner;
    private boolean hasLostState;

    /** @param history in the files with which it is set up */
    SimulatedNode(int number, SimulatedWorld world, WallClocks clocks, EpochHistory history) {

        this.number = number;
        this.world = world;
        this.clock = new NodeClock(world.time, world.random.nextLong() >>> 4);
        clock.late(world.plan.lateNanos);
        clock.setWall(world.dateMillis());
        this.files = new NodeFiles(number, world.plan.signatures, history);
        this.byzantine = world.byzantine.contains(number);
        Costs costs = world.plan.costs;
        this.cpu = costs == null || byzantine ? null : new MachineCpu(world.time, world.plan.cores, costs);
        for (int group = 0; group < world.possibleGroups(); group++) {
            monitors.add(new ReplicaMonitor(number, group, world, clocks, clock));
        }
        this.monitor = monitors.get(SimulatedWorld.GROUP);
        this.disk = new SimulatedDisk(
                world.time,
                world.random.split(),
                world.plan.sync,
                DiskImage.all(monitors.stream().map(ReplicaMonitor::image).toList()));
        this.incarnation = new Incarnation(number, 0, name());
        incarnation.end();
    }

    /** Empty if its work is free: in seeds without CPUs, and for a Byzantine replica. */
    public Optional<MachineCpu> cpu() {
        return Optional.ofNullable(cpu);
    }

    /** At any time in this seed. */
    public boolean hasLostState() {
        return hasLostState;
    }

    private String name() {
        return "node-" + number;
    }

    public Incarnation incarnation() {
        return incarnation;
    }

    public boolean up() {
        return incarnation.alive();
    }

    /** For reports. */
    public String role() {
        if (!up()) {
            return "down";
        }
        return votes() || monitor.running() ? monitor.role().name().toLowerCase(Locale.ROOT) : "learner";
    }

    /** The same over all incarnations, as a durable store must be. */
    MemberMachines machines(int group) {
        return machines.computeIfAbsent(group, id -> world.plan.machinesOfNewMember(Configurations.name(id)));
    }

    /** The keyed store of group 0, if the seed has such stores. */
    public Optional<SimulatedKeyedStore> keyedStore() {
        MemberMachines ofGroup = machines.get(SimulatedWorld.GROUP);
        return ofGroup != null && ofGroup.newest().get().durableStore() instanceof SimulatedKeyedStore store
                ? Optional.of(store)
                : Optional.empty();
    }

    /** That store, if the newest machine is hosted on disk. */
    public Optional<SimulatedKeyedStore> storeOnDisk() {
        MemberMachines ofGroup = machines.get(SimulatedWorld.GROUP);
        return ofGroup != null && ofGroup.newest().get() instanceof MachineOnDisk ? keyedStore() : Optional.empty();
    }

    public ReplicaMonitor monitor(int group) {
        return monitors.get(group);
    }

    private Stream<ReplicaMonitor> hosted() {
        return world.decisions.newest().groups().stream().map(group -> monitor(group.id()));
    }

    /** In the newest epoch. */
    public boolean votes() {
        return world.decisions.newest().roster().voter(number).isPresent();
    }

    /** Whether it runs and, as a voter, has had all its promises for a while, in the newest epoch of all groups. */
    public boolean intact() {
        return up() && (!votes() || hosted().allMatch(ReplicaMonitor::intact));
    }

    /** If the loss came after its READY for a promotion, it becomes a voter that needs a recovery. */
    public boolean learnerWithLoss() {
        return lossAsLearner && !votes();
    }

    /**
     * Runs {@code damage}, after which the disk may have lost its last records. The watermark holds the term and the
     * vote of one epoch only, so a log that has lost a handover has lost those too.
     */
    public void damage(Runnable damage) {
        List<Long> epochs = monitors.stream().map(each -> each.image().epoch()).toList();
        damage.run();
        damaged();
        for (int i = 0; i < epochs.size(); i++) {
            if (monitors.get(i).image().epoch() < epochs.get(i)) {
                forgetPromises(monitors.get(i));
            }
        }
    }

    private void damaged() {
        lossAsLearner |= !votes();
        hasLostState = true;
    }

    /** The disk is empty, or an older copy. */
    public void lostState() {
        damaged();
        monitors.forEach(this::forgetPromises);
    }

    private void forgetPromises(ReplicaMonitor group) {
        group.invariants().replications().forEach(epoch -> epoch.stateLost(number));
    }

    public void rolledBack() {
        if (votes()) {
            hosted().forEach(ReplicaMonitor::rolledBack);
        }
    }

    public boolean undetectedRollback() {
        return hosted().anyMatch(ReplicaMonitor::undetectedRollback);
    }

    /** Whether its files of epoch 0 differ from those of the others. */
    public boolean missedEdit() {
        return !files.first(world.first()).equals(world.first());
    }

    /** Whether the others refuse it for its files, or its state is damaged, in repair or in a wrong checkpoint. */
    public boolean differs() {
        return (missedEdit() && world.decisions.newest().epoch() == 0)
                || hasDamagedState()
                || hosted().anyMatch(each -> each.damage.lingers());
    }

    public boolean hasDamagedState() {
        return hosted().map(each -> each.damage)
                .anyMatch(each -> each.pending() || each.present() != 0 || each.outvoted());
    }

    /** The removed groups of which its disk still has a file or a record. */
    public List<Integer> leftovers() {
        return disk.groups().stream()
                .filter(world.decisions.newest()::hasRemoved)
                .toList();
    }

    /**
     * A durable store that has outlived a lost disk stays when its group is removed. So an operator stops the node,
     * runs {@code concordat discard other-log}, and starts it again.
     */
    public void discardOtherLog() {
        List<InMemoryFolder> keeping = disk.groupsWithFiles().stream()
                .map(disk::folder)
                .filter(folder -> folder.list().contains(StoreTraces.KEPT))
                .toList();
        if (hasLostState && !leftovers().isEmpty() && !keeping.isEmpty()) {
            crash();
            keeping.forEach(folder -> folder.delete(StoreTraces.KEPT));
            start();
        }
    }

    /** Whether its transport lets {@code other} connect. */
    boolean admits(int other) {
        return epochs != null && epochs.admits(other);
    }

    /** Whether all its groups have entered {@code epoch} and, after a change, executed a committed entry of it. */
    public boolean runsIn(long epoch) {
        return epoch == 0 || (up() && epochs != null && epochs.settledEpoch() == epoch);
    }

    /** For reports. */
    public String describe(int group) {
        return "knows epoch " + files.history().epoch() + ", " + monitor(group).describe();
    }

    /** The node's program reads its own member. {@code then} is not called if that is down or lacks the group. */
    public void queryStale(int group, Bytes query, long position, Consumer<Outcome> then) {
        ReplicaHost running = host;
        if (running != null && running.groups().containsKey(group)) {
            world.time.after(1_000, incarnation, Activity.WORKLOAD, () -> {
                CompletableFuture<Void> unused = running.queryStale(
                                group, query, position, 2_000_000_000L, Runnable::run)
                        .thenAccept(then);
            });
        }
    }

    /** What the node's program can call. Empty while it is down. */
    public Optional<ReplicaHost> host() {
        return Optional.ofNullable(up() ? host : null);
    }

    /** A handshake has brought these certificates. */
    void learn(EpochUpdate update) {
        ReplicaHost running = host;
        if (running != null) {
            world.time.after(1_000, incarnation, Activity.CONNECT, () -> running.learn(update));
        }
    }

    /** The factory for all groups in {@code configuration}. Their monitors see every start and every step. */
    ProtocolFactory observe(Configuration configuration) {
        ProtocolFactory factory = Configurations.protocol(world.plan, configuration);
        return new ProtocolFactory.Forwarding(factory) {
            @Override
            public Protocol start(ProtocolStart start) {
                int group = start.context().group();
                Protocol observed = monitor(group).observe(start, factory.start(start));
                if (cpu().filter(own -> own.costs().commandNanos() > 0).isEmpty()) {
                    return observed;
                }
                String loop =
                        "apply-" + configuration.group(group).orElseThrow().name();
                SimulatedRuntime threads = Objects.requireNonNull(runtime);
                return new MachineTime(observed, commands -> threads.occupy(loop, ProcessCpu.Work.COMMAND, commands));
            }
        };
    }

    public boolean follows() {
        return up() && (monitor.role() == Role.FOLLOWER || monitor.role() == Role.BACKUP);
    }

    /**
     * Whether the disk has recorded the end of the last recovery. A replica is recovered before its disk records it,
     * and slow disks take their time: a restart in between would need another recovery.
     */
    public boolean recoveryIsDurable() {
        return hosted().allMatch(each ->
                each.recoveredAt() == ReplicaMonitor.NEVER || disk.markedSince(each.group(), each.recoveredAt()));
    }

    /** Prepares the disk, as {@code init} does once for a cluster. */
    public void format() {
        Incarnation formatting = new Incarnation(number, 0, name());
        try (OpenDisk open = disk.open(formatting)) {
            for (GroupDefinition group : world.first().groups()) {
                RecordLog.format(
                        open,
                        new GroupContext(world.context.cluster(), group.id(), 0),
                        world.first().membership(),
                        number);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        formatting.end();
    }

    /** Starts a new incarnation unless one is running. */
    public void start() {
        if (incarnation.alive() || destroyed) {
            return;
        }
        host = null;
        epochs = null;
        stopping = false;
        Incarnation next = new Incarnation(number, incarnation.number() + 1, name());
        cpu().ifPresent(own -> next.runOn(new BilledProcess(world.time, next, own)));
        incarnation = next;

        mayFail = byzantine || disk.faults().failNextSync;
        world.time.after(0, next, Activity.CONTROL, () -> boot(next));
    }

    /** Starts again after a random time between the two; harmless if it runs by then. */
    public void restartLater(long soonest, long latest) {
        world.time.after(world.restartDelay(soonest, latest), null, Activity.CONTROL, () -> {
            disk.faults().full = false;
            start();
        });
    }

    private void boot(Incarnation next) {
        List<StateDamage> due = monitors.stream()
                .map(monitor -> monitor.damage)
                .filter(StateDamage::pending)
                .toList();
        try {
            OpenDisk open = disk.open(next);
            SimulatedEpochHost parts = new SimulatedEpochHost(world, this, lasting(next, open));
            epochs = parts;
            host = ReplicaHost.start(parts.newest(), parts);
            if (codeChanged) {
                codeChanged = false;
                changeSavedResults(open);
            }
            open.opened();
            ifStoreIsNewer = null;
        } catch (IOException | StartRefused e) {
            if (mayFail) {
                restartLater(100_000_000, 2_000_000_000);
            } else if (lacksCheckpoint(e) && ifStoreIsNewer != null) {
                world.time.after(0, null, Activity.CONTROL, ifStoreIsNewer);
            } else if (refusesReplay(e) && !due.stream().allMatch(StateDamage::pending)) {
                // The damage has changed the replay of an ended epoch. The refusal advises starting the previous code.
                due.forEach(damage -> damage.inflict(0));
                restartLater(100_000_000, 2_000_000_000);
            } else if (!disk.isCorrupt() && !disk.faults().full && !refusesUpgrade(e)) {
                world.invariants.checks.violated("node-starts", name() + " refuses to start: " + e.getMessage());
            }
            if (world.tracer.on()) {
                world.tracer.line(number, "refused", String.valueOf(e.getMessage()));
            }
            next.end();
            monitors.forEach(ReplicaMonitor::ended);
        }
    }

    /** Only results that a saved state protects may change, so that no refusal is justified. */
    private void changeSavedResults(OpenDisk open) throws IOException {
        for (int group : open.groups()) {
            Manifest saved = SnapshotStore.open(open.snapshots(group)).saved();
            if (saved != null && saved.hash().equals(monitor(group).image().hashAt(saved.index()))) {
                monitor(group).damage.changeReplayUpTo(saved.index());
            }
        }
    }

    /** The disk is an older copy. A durable store is not on it, and may have deleted the checkpoints that it names. */
    public void olderThanItsStore(Runnable ifRefused) {
        ifStoreIsNewer = ifRefused;
    }

    private static boolean refusesReplay(Exception refusal) {
        return String.valueOf(refusal.getMessage()).contains("executing the log again gives another state");
    }

    private static boolean lacksCheckpoint(Exception refusal) {
        return String.valueOf(refusal.getMessage()).contains("the durable store lacks the checkpoint");
    }

    private boolean refusesUpgrade(Exception e) {
        return world.upgrading()
                && e instanceof StartRefused refused
                && refused.code() == ErrorCode.WRONG_CONFIGURATION;
    }

    private SimulatedEpochHost.Lasting lasting(Incarnation next, OpenDisk open) {
        Transport transport = world.network.transport(number, next);
        runtime = new SimulatedRuntime(world.time, next, clock, world.random.split());
        return new SimulatedEpochHost.Lasting(
                open,
                transport,
                runtime,
                byzantine ? world.plan.signatures.verifier() : new CountingVerifier(),
                new Facts(next));
    }

    /** One message must not cost more signature checks than the longest correct one, or it keeps others waiting. */
    private final class CountingVerifier implements Verifier {
        private final Verifier verifier = world.plan.signatures.verifier();
        private long event;
        private int checks;

        @Override
        public boolean verify(Bytes publicKey, Bytes message, Bytes signature) {
            incarnation.cpu().charge(Work.CHECK, 1);
            if (world.decisions.isClient(publicKey)) {
                return verifier.verify(publicKey, message, signature); // the limit of a batch bounds these
            }
            checks = world.time.events() == event ? checks + 1 : 1;
            event = world.time.events();
            if (checks == MAX_CHECKS) {
                world.invariants.checks.violated(
                        "few-signatures-per-message", name() + " checks " + checks + " signatures at once");
            }
            return verifier.verify(publicKey, message, signature);
        }
    }

    /** The simulator is about to cause a failure that this incarnation will report. */
    public void expectFailure() {
        mayFail = true;
    }

    /** SIGTERM. {@code then} runs when the process has exited, unless another fault ends it first. */
    public void stop(Runnable then) {
        ReplicaHost running = host().orElseThrow();
        Incarnation process = incarnation;
        stopping = true;
        Runnable exit = () -> world.time.after(0, process, Activity.CONTROL, () -> {
            crash();
            then.run();
        });
        world.time.after(0, process, Activity.CONTROL, () -> running.stop(exit));
    }

    public boolean stopping() {
        return up() && stopping;
    }

    /** The next process has a bug fix without a new version: its replay gives another state. */
    public void changeCode() {
        codeChanged = true;
    }

    /**
     * The protocol, and so its monitor, hears of a refused replay only once another member can repair it, and never of
     * a refused base.
     */
    public void reportRefusals() {
        host().ifPresent(running -> {
            List<String> refusing = running.conditions().stream()
                    .filter(each -> each.message().contains(ReplaySettings.ACCEPT))
                    .map(Condition::group)
                    .toList();
            running.groups().forEach((group, name) -> {
                if (refusing.contains(name)) {
                    monitor(group).givesUpState();
                }
                if (running.metrics(group).getStateDamaged()) {
                    world.invariants.checks.violated(
                            "intact-state", name() + ", group " + name + ": " + DamagedStateException.MESSAGE);
                }
            });
        });
    }

    /** SIGKILL. */
    public void crash() {
        if (incarnation.alive()) {
            end(false);
            disk.processDied();
            world.network.processDied(number);
        }
    }

    /** The machine loses its power, whether or not a process runs on it. */
    public void cutPower() {
        end(true);
        disk.powerCut();
        world.network.powerLost(number);
    }

    /** The machine of a removed member is gone for good. */
    void destroy(boolean power) {
        world.tracer.line(number, "destroyed", "");
        destroyed = true;
        if (power) {
            cutPower();
        } else {
            crash();
        }
    }

    private void end(boolean power) {
        reportRefusals();
        if (world.tracer.on()) {
            world.tracer.line(number, power ? "powercut" : "crash", "role=" + role() + " term=" + monitor.term());
        }
        if (up() && !byzantine && !destroyed) {
            monitors.stream()
                    .map(ReplicaMonitor::handoverStep)
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(step -> world.tally.countInHandovers(FaultCounts.crashIn(step, power), 1));
        }
        incarnation.end();
        monitors.forEach(ReplicaMonitor::ended);
    }

    private final class Facts implements HostSetup.NodeFacts {
        private final Incarnation of;

        Facts(Incarnation of) {
            this.of = of;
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
            return world.plan.sync;
        }

        @Override
        public void refused(int member, String why) {
            if (!byzantine) {
                world.byzantine.count(member, ByzantineCounts.REFUSED);
            }
        }

        @Override
        public void failed(String reason) {
            if (!of.alive()) {
                return;
            }
            if (!mayFail) {
                world.invariants.checks.violated("node-stays-up", name() + " stopped itself: " + reason);
            }
            // The program exits at once; an operator or a supervisor restarts it.
            world.time.after(0, of, Activity.CONTROL, SimulatedNode.this::crash);
            restartLater(100_000_000, 2_000_000_000);
        }
    }
}
