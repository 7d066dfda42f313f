package io.concordat.simulation.internal.restore;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.client.internal.KnownEpochs;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.link.ClientSetup;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.host.restore.RestoredGroup;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.simulation.internal.network.SimulatedNetwork;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** One cluster of a {@link Lineage}, with its own id, keys and network. */
final class Generation {
    /** The number of the key that all clients have. */
    static final int CLIENT_KEY = 0;

    static final int MOST_NODES = 4;

    final List<Member> members = new ArrayList<>();

    private final Surroundings world;
    private final Configuration first;
    private final EpochHistory origin;
    private final SimulatedNetwork network;
    private final List<Incarnation> programs = new ArrayList<>();

    /** A process with one client. */
    record Program(Incarnation process, ClientCore client) {}

    /** Nothing is on the disks yet. {@code wanted} has voters only, whose keys are replaced. */
    Generation(Surroundings world, int number, Configuration wanted) {
        this.world = world;
        this.network = new SimulatedNetwork(
                world.time, world.random.split(), MOST_NODES, 1, Limits.DEFAULTS.connectionOutboundBytes());
        SortedMap<Integer, Signer> keys = new TreeMap<>();
        List<ClusterMember> voters = new ArrayList<>();
        for (ClusterMember voter : wanted.roster().voters()) {
            Signer key = world.keys.apply((long) number * MOST_NODES + voter.node());
            keys.put(voter.node(), key);
            voters.add(voter.withKey(key.publicKey()));
        }
        Roster roster = new Roster(wanted.roster().protocol(), voters);
        List<GroupDefinition> groups = wanted.groups().stream()
                .map(group -> ServiceCode.group(group.id(), group.services(), 0))
                .toList();
        this.first = Configuration.first(roster, wanted.clients(), groups, wanted.settings(), wanted.revision());
        this.origin = new EpochHistory(new ByteWriter(16).u64(0).u64(number).toBytes(), roster);
        keys.forEach((node, key) ->
                members.add(new Member(world, network, new ServiceCode(first, node, world.verifier), key, origin)));
    }

    /** As {@code init}. */
    void format() {
        for (Member member : members) {
            member.stopped(disk -> {
                for (GroupDefinition group : first.groups()) {
                    GroupContext context = new GroupContext(origin.cluster(), group.id(), 0);
                    RecordLog.format(disk, context, first.membership(), member.number);
                }
                return true;
            });
        }
    }

    /** As {@code restore} and {@code recover} of the release with this revision. The power fails right afterwards. */
    void continueFrom(SavedStates states, long floor, int revision) throws IOException {
        SortedMap<Integer, Signer> signers = new TreeMap<>();
        members.forEach(member -> signers.put(member.number, member.key));
        Configuration next = RestoreFloor.keptIn(first.next(), floor).withRevision(revision);
        for (GroupDefinition group : next.groups()) {
            RestoredGroup restored = new RestoredGroup(
                    origin.forGroup(group.id(), 0),
                    next,
                    new RestoredGroup.Voters(signers, world.verifier),
                    states.of(group),
                    new Restoration(floor, states.newRules(group)));
            for (Member member : members) {
                member.stopped(disk -> {
                    restored.writeTo(disk, member.number);
                    return true;
                });
                member.known = group.id() == 0 ? restored.history() : member.known;
            }
        }
        members.forEach(Member::cutPower);
    }

    EpochHistory origin() {
        return origin;
    }

    /** The newest that a member knows. */
    Configuration configuration() {
        Configuration newest = first;
        for (Member member : members) {
            Configuration known = member.known.configuration();
            newest = known != null && known.epoch() > newest.epoch() ? known : newest;
        }
        return newest;
    }

    List<Member> running() {
        return members.stream().filter(Member::up).toList();
    }

    /** Its files are old: they know no change, and have the default limits. */
    Program program(int group) {
        Incarnation process = new Incarnation(MOST_NODES + 1, programs.size() + 1, "program");
        programs.add(process);
        Signer key = world.keys.apply(CLIENT_KEY);
        Bytes cluster = origin.cluster();
        ServiceCode code = members.get(0).code;
        ClientSetup setup = new ClientSetup(
                cluster,
                group,
                members.stream().map(member -> member.number).toList(),
                key.publicKey(),
                key,
                network.dialer(process.process(), process, key.publicKey()),
                world.runtime(process),
                task -> world.time.after(1_000, process, Activity.WORKLOAD, task),
                Limits.DEFAULTS,
                ClientSetup.Timeouts.DEFAULTS,
                ServiceCode.protocol(first).replies());
        KnownEpochs epochs = new KnownEpochs(origin, world.verifier, next -> code.limits(next.settings()));
        return new Program(process, new ClientCore(setup, epochs));
    }

    /** SIGKILL, so that sessions and locks stay behind. */
    void killPrograms() {
        for (Incarnation process : programs) {
            if (process.alive()) {
                process.end();
                network.clientGone(process);
            }
        }
    }

    void lose() {
        members.forEach(Member::cutPower);
        killPrograms();
    }
}
