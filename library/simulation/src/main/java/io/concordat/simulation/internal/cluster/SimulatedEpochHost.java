package io.concordat.simulation.internal.cluster;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochStart;
import io.concordat.change.internal.parts.Abilities;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.runtime.HostRuntime;
import io.concordat.simulation.internal.byzantine.FalseChanges;
import io.concordat.simulation.internal.cpu.ChargedSigner;
import io.concordat.simulation.internal.monitor.ObservedMachine;
import io.concordat.simulation.internal.plan.Machines;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.world.Configurations;
import io.concordat.simulation.internal.world.SimulatedWorld;
import io.concordat.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Gives one incarnation of a simulated node its parts for each epoch. */
final class SimulatedEpochHost implements EpochHost {
    private final SimulatedWorld world;
    private final SimulatedNode node;
    private final Incarnation incarnation;
    private final Lasting lasting;
    private final Configuration first;
    private final TreeMap<Integer, ChangeFeed> feeds = new TreeMap<>();
    /** A Byzantine node wraps the transport with its first setup. */
    private @Nullable Transport wrapped;

    private long settled;

    /** The parts that are the same in all epochs. */
    record Lasting(Disk disk, Transport transport, HostRuntime runtime, Verifier verifier, HostSetup.NodeFacts facts) {}

    SimulatedEpochHost(SimulatedWorld world, SimulatedNode node, Lasting lasting) {
        this.world = world;
        this.node = node;
        this.incarnation = node.incarnation();
        this.lasting = lasting;
        this.first = node.files.first(world.first());
    }

    /** What the node starts with. */
    HostSetup newest() {
        Configuration known = known().configuration();
        return setup(known == null ? first : known);
    }

    /** As the production transport: the members of the newest epoch and, until it has settled, of the one before. */
    boolean admits(int other) {
        EpochHistory history = known();
        return history.roster().member(other).isPresent()
                || (settled < history.epoch()
                        && history.memberAround(history.epoch(), other).isPresent());
    }

    @Override
    public Configuration first() {
        return first;
    }

    @Override
    public EpochHistory known() {
        return node.files.history();
    }

    @Override
    public HostSetup setup(Configuration configuration) {
        Signer enrolled = configuration
                .roster()
                .member(node.number)
                .map(member -> signer(member.key()))
                .orElse(null);
        HostSetup correct = new HostSetup(
                node.number,
                world.context.cluster(),
                configuration.membership(),
                true,
                EpochStart.of(configuration),
                limits(configuration),
                node.observe(configuration),
                configuration.groups().stream()
                        .map(group -> hosted(configuration, group))
                        .toList(),
                lasting.disk,
                lasting.transport,
                lasting.runtime,
                enrolled == null ? node.files.currentKey() : enrolled,
                lasting.verifier,
                lasting.facts);
        return withLastingTransport(world.byzantine.host(node.number, correct));
    }

    /** After a change the groups divide the cache, as on a node with little heap. So running replicas resize theirs. */
    private Limits limits(Configuration configuration) {
        Limits agreed = Configurations.limits(configuration, world.limits);
        int sharing = configuration.epoch() == 0 ? 1 : configuration.groups().size();
        return agreed.with(Map.of("entryCacheBytes", agreed.entryCacheBytes() / sharing));
    }

    private HostSetup withLastingTransport(HostSetup setup) {
        if (wrapped == null) {
            wrapped = world.plan.listeners ? withFalseChanges(setup.transport()) : setup.transport();
        }
        return new HostSetup(
                setup.self(),
                setup.cluster(),
                setup.genesis(),
                setup.signing(),
                setup.epoch(),
                setup.limits(),
                setup.protocol(),
                setup.groups(),
                setup.disk(),
                wrapped,
                setup.runtime(),
                setup.signer(),
                setup.verifier(),
                setup.facts());
    }

    private Transport withFalseChanges(Transport correct) {
        return world.byzantine.contains(node.number)
                ? FalseChanges.around(correct, world.random.split())
                : FalseChanges.hiding(
                        correct, group -> node.monitor(group).changes.hidden());
    }

    private HostedGroup hosted(Configuration configuration, GroupDefinition group) {
        int build = Configurations.build(group);
        return new HostedGroup(
                group.id(),
                group.name(),
                () -> new ObservedMachine(
                        machines(group),
                        group.id() == SimulatedWorld.GROUP ? world.newServices(configuration, build) : null,
                        build,
                        configuration.epoch(),
                        node.monitor(group.id())),
                world.plan.listeners
                        ? feeds.computeIfAbsent(
                                group.id(), id -> node.monitor(id).changes.newFeed(incarnation))
                        : null);
    }

    @Override
    public @Nullable Signer signer(Bytes publicKey) {
        Signer key = node.files.signer(publicKey);
        return key == null ? null : new ChargedSigner(key, incarnation.cpu());
    }

    @Override
    public Abilities abilities() {
        List<String> builds = IntStream.range(0, Configurations.BUILDS * (world.plan.upgrades.size() + 1))
                .mapToObj(Integer::toString)
                .toList();
        TreeMap<String, List<String>> machines = new TreeMap<>();
        IntStream.range(0, Machines.GROUPS).forEach(group -> machines.put(Configurations.name(group), builds));
        machines.put(Configurations.TYPE, builds);
        return new Abilities(Revisions.NEWEST, new TreeMap<>(), machines);
    }

    /** The first step of erasing a group. A restart erases what its files say was removed. */
    @Override
    public Supplier<StateMachine> machinesOfRemoved(GroupDefinition group, Configuration last) {
        incarnation.effect();
        if (node.host().isPresent() && !world.byzantine.contains(node.number)) {
            world.decisions.erases(node.number, group.id(), node.monitor.image().epoch());
        }
        return machines(group);
    }

    private Supplier<StateMachine> machines(GroupDefinition group) {
        return node.machines(group.id()).after(Configurations.upgradesBefore(Configurations.build(group)));
    }

    @Override
    public int electionTurns() {
        return world.plan.oneElectionTurn ? 1 : ELECTION_TURNS;
    }

    @Override
    public boolean isLarge(long savedBytes) {
        return world.plan.savedStatesAreLarge || EpochHost.super.isLarge(savedBytes);
    }

    @Override
    public Bytes newKey() {
        incarnation.effect();
        return node.files.spareKey();
    }

    @Override
    public void learned(EpochHistory history) {
        incarnation.effect();
        node.files.learned(history);
        world.learned(node.number, history);
    }

    @Override
    public void settled(Configuration configuration) {
        incarnation.effect();
        settled = Math.max(settled, configuration.epoch());
        world.settled(node.number, configuration.epoch());
    }

    /** The newest epoch in which all groups of this incarnation have executed a committed entry. */
    long settledEpoch() {
        return settled;
    }
}
