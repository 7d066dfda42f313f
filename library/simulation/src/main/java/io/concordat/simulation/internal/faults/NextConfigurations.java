package io.concordat.simulation.internal.faults;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Right;
import io.concordat.change.Roster;
import io.concordat.change.internal.LeaderPriorities;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Limits;
import io.concordat.config.internal.FaultModel;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.clients.GuestClient;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.ChangeKind;
import io.concordat.simulation.internal.plan.Machines;
import io.concordat.simulation.internal.plan.SeededSettings;
import io.concordat.simulation.internal.world.Configurations;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What the simulated administrator asks for. If a change needs another one first, such as a learner to promote, it
 * gets that one. Every configuration tolerates its Byzantine voters.
 */
final class NextConfigurations {
    private static final int MOST_VOTERS = 5;
    private static final int MOST_LEARNERS = 2;
    private static final long INDEXES_OF_A_GROUP = 1_000_000;
    private static final int LEAST_PBFT_VOTERS = 4;

    private static final List<Map.Entry<String, List<String>>> SETTINGS = List.of(
            Map.entry("snapshot.every-commands", SeededSettings.SNAPSHOT_EVERY),
            Map.entry("snapshot.trailing-log", SeededSettings.TRAILING_LOG),
            Map.entry("pbft.checkpoint-interval", SeededSettings.CHECKPOINTS),
            Map.entry("raft.election-timeout", List.of("500ms", "600ms", "800ms")),
            Map.entry("raft.lease", List.of("true", "false")));

    private final SimulatedCluster cluster;
    private final RandomSource random;

    NextConfigurations(SimulatedCluster cluster, RandomSource random) {
        this.cluster = cluster;
        this.random = random;
    }

    /** {@code present} has the number of the next epoch already. Keys are not rotated here: the node draws them. */
    Configuration changed(Configuration present, ChangeKind kind) {
        Configuration pair = kind == ChangeKind.CHANGE_CLIENT ? null : pairWithDamagedLearner(present);
        if (pair != null) {
            return pair;
        }
        return switch (kind) {
            case CHANGE_SETTING, ROTATE_KEY -> setting(present);
            case CHANGE_CLIENT -> client(present);
            case ADD_LEARNER -> learners(present).size() < MOST_LEARNERS ? learner(present) : removal(present);
            case PROMOTE -> promotion(present);
            case REMOVE_MEMBER -> removal(present);
            case REPLACE_MEMBER -> replacement(present);
            case SWITCH_PROTOCOL -> otherProtocol(present);
            case NEW_VERSION -> version(present).withRevision(Revisions.NEWEST);
            case ADD_GROUP -> group(present);
            case REMOVE_GROUP -> withoutGroups(present);
        };
    }

    private Configuration priorities(Configuration present) {
        List<Integer> nodes =
                present.roster().members().stream().map(ClusterMember::node).toList();
        return present.withSetting(LeaderPriorities.KEY, SeededSettings.priorities(nodes, random));
    }

    private Configuration setting(Configuration present) {
        if (cluster.plan.priorities && present.revision() >= Revisions.LEADER_PRIORITIES && random.chance(0.4)) {
            return priorities(present);
        }
        Map.Entry<String, List<String>> setting = any(SETTINGS);
        boolean given = cluster.plan.settings.values().keySet().stream()
                .anyMatch(key -> key.equals(setting.getKey()) || key.equals("raft.max-clock-drift"));
        if (given || random.chance(0.3)) {
            Limits limits = random.chance(0.5) ? cluster.limits : SeededSettings.other(cluster.limits, cluster.plan);
            Limits smaller = limits.with(
                    Map.of("batchBytes", random.chance(0.5) ? Math.max(limits.batchBytes() / 2, 8 << 10) : 8 << 10));
            return present.withSettings(Configurations.with(present.settings(), random.chance(0.5) ? limits : smaller));
        }
        return present.withSetting(setting.getKey(), any(setting.getValue()))
                .withSetting("raft.max-clock-drift", Long.toString(SeededSettings.MAX_DRIFT_PPM));
    }

    /** The guest loses some of its rights, or it loses its key, gets a new one, or both. */
    private Configuration client(Configuration present) {
        List<EnrolledClient> clients = new ArrayList<>(present.clients());
        for (EnrolledClient client : clients) {
            // A right is never given back: the invariants would miss the numbers of the refused commands.
            if (client.name().equals(GuestClient.NAME)
                    && !rightsOf(client, present).isEmpty()
                    && present.revision() >= Revisions.RIGHTS
                    && random.chance(0.6)) {
                return present.withRights(client.key(), fewer(rightsOf(client, present)));
            }
        }
        boolean revoked = clients.removeIf(client -> client.name().equals(GuestClient.NAME));
        if (revoked && random.chance(0.5)) {
            return present.withClients(clients);
        }
        EnrolledClient guest = new EnrolledClient(GuestClient.NAME, keyOfGuest(present), false);
        clients.add(guest);
        Configuration next = present.withClients(clients);
        return present.revision() >= Revisions.RIGHTS && present.groups().size() > 1 && random.chance(0.8)
                ? next.withRights(
                        guest.key(),
                        rightsOf(guest, next).stream()
                                .filter(right -> random.chance(0.5))
                                .toList())
                : next;
    }

    /** Now and then a key that has been revoked, so that the change must be refused. */
    private Bytes keyOfGuest(Configuration present) {
        return LongStream.range(1, present.epoch())
                .mapToObj(epoch -> GuestClient.key(cluster, epoch).publicKey())
                .filter(present::hasEnded)
                .findFirst()
                .filter(ended -> random.chance(0.4))
                .orElseGet(() -> GuestClient.key(cluster, present.epoch()).publicKey());
    }

    private static List<Right> rightsOf(EnrolledClient client, Configuration present) {
        return present.rights(client.key()).orElseGet(() -> present.groups().stream()
                .map(group -> Right.write(group.name(), ""))
                .toList());
    }

    /** One right ends, or becomes one that allows none of the simulator's commands. */
    private List<Right> fewer(List<Right> rights) {
        List<Right> left = new ArrayList<>(rights);
        Right lost = left.remove(random.below(left.size()));
        left.addAll(any(List.of(
                List.of(),
                List.of(Right.read(lost.group(), lost.prefix())),
                List.of(Right.write(random.chance(0.3) ? Right.EVERY_GROUP : lost.group(), "other")))));
        return left;
    }

    private Configuration learner(Configuration present) {
        int node = present.lastNode() + 1;
        if (node > cluster.machines.nodes()) {
            return setting(present);
        }
        ClusterMember member = new ClusterMember(node, cluster.plan.signatures.keyOf(node), false, "", 0, 0, "");
        return present.withMember(member);
    }

    private Configuration promotion(Configuration present) {
        if (present.roster().voters().size() >= Math.max(MOST_VOTERS, cluster.plan.nodes + 1)) {
            return removal(present);
        }
        return promoted(present, UnaryOperator.identity());
    }

    private Configuration replacement(Configuration present) {
        int leaving = voterToRemove(present);
        return promoted(present, next -> next.withoutMember(leaving));
    }

    /** A learner that has lost its state becomes one of two voters, where no recovery could end that loss. */
    private @Nullable Configuration pairWithDamagedLearner(Configuration present) {
        ClusterMember learner = learners(present).stream()
                .filter(member -> cluster.find(member.node())
                        .filter(SimulatedNode::learnerWithLoss)
                        .isPresent())
                .findFirst()
                .orElse(null);
        if (learner == null || !cluster.changes.kinds().contains(ChangeKind.REPLACE_MEMBER) || !random.chance(0.6)) {
            return null;
        }
        Configuration next = present.withMember(learner.asVoter(true));
        ClusterMember staying = any(present.roster().voters());
        for (ClusterMember voter : present.roster().voters()) {
            next = voter.equals(staying) ? next : next.withoutMember(voter.node());
        }
        return tolerable(next.roster()) ? next : null;
    }

    private Configuration promoted(Configuration present, UnaryOperator<Configuration> further) {
        List<ClusterMember> learners = learners(present);
        if (learners.isEmpty()) {
            return learner(present);
        }
        Configuration next = further.apply(present.withMember(any(learners).asVoter(true)));
        return tolerable(next.roster()) ? next : setting(present);
    }

    private Configuration removal(Configuration present) {
        List<ClusterMember> learners = learners(present);
        if (!learners.isEmpty() && (learners.size() >= MOST_LEARNERS || random.chance(0.2))) {
            return present.withoutMember(any(learners).node());
        }
        if (present.roster().voters().size() > 2) {
            Configuration next = present.withoutMember(voterToRemove(present));
            if (tolerable(next.roster())) {
                return next;
            }
        }
        return promoted(present, UnaryOperator.identity());
    }

    /** Often the oldest one, so that some runs lose all their first members. */
    private int voterToRemove(Configuration present) {
        List<ClusterMember> voters = present.roster().voters();
        return (random.chance(0.5) ? voters.get(0) : any(voters)).node();
    }

    private Configuration otherProtocol(Configuration present) {
        Configuration next = present.withProtocol(present.roster().byzantine() ? "raft" : "pbft");
        return tolerable(next.roster()) ? next : promoted(present, UnaryOperator.identity());
    }

    private Configuration version(Configuration present) {
        GroupDefinition group = any(present.groups());
        int build = Configurations.build(group) + 1;
        if (build % Configurations.BUILDS == 0) {
            return setting(present);
        }
        return present.typeOf(group).isPresent()
                ? present.withType(Configurations.TYPE, Integer.toString(build))
                : present.withGroup(group.with(List.of(), List.of(Integer.toString(build))));
    }

    /** With the first free names, so those of removed groups return. Most have a type if the revision allows it. */
    private Configuration group(Configuration present) {
        boolean typed = present.revision() >= Revisions.GROUP_TYPES && random.chance(0.7);
        String version = typed ? present.types().getOrDefault(Configurations.TYPE, "0") : "0";
        int most = Math.min(random.chance(0.3) ? 2 : 1, cluster.possibleGroups() - 1 - present.lastGroup());
        List<GroupDefinition> added = new ArrayList<>();
        for (int slot = 1; slot < Machines.GROUPS && added.size() < most; slot++) {
            String name = Configurations.name(slot);
            if (present.group(name).isEmpty()) {
                int id = present.lastGroup() + 1 + added.size();
                added.add(new GroupDefinition(id, name, List.of(), List.of(version), present.epoch()));
            }
        }
        if (added.isEmpty()) {
            return setting(present);
        }
        // The clock would give indexes that are too large for the positions of commands.
        return typed
                ? present.withType(Configurations.TYPE, version)
                        .withGroups(added, Configurations.TYPE, present.groupFloor())
                : present.withGroups(added, "", present.groupFloor());
    }

    private Configuration withoutGroups(Configuration present) {
        if (present.revision() < Revisions.GROUP_TYPES) {
            return present.withRevision(Revisions.NEWEST);
        }
        List<GroupDefinition> others =
                present.groups().subList(1, present.groups().size());
        if (others.isEmpty() || (others.size() < 2 && random.chance(0.4))) {
            return group(present);
        }
        return present.withoutGroups(
                random.chance(0.3) ? others : List.of(any(others)), present.groupFloor() + INDEXES_OF_A_GROUP);
    }

    private boolean tolerable(Roster roster) {
        int voters = roster.voters().size();
        int byzantine = cluster.plan.byzantineNodes;
        // Two voters survive no state loss that is noticed only after READY.
        if (voters <= 2
                && cluster.nodes.stream().anyMatch(node -> node.disk.isCorrupt() || node.undetectedRollback())) {
            return false;
        }
        return !roster.byzantine()
                || (voters >= LEAST_PBFT_VOTERS && byzantine <= FaultModel.BYZANTINE.tolerated(voters));
    }

    private static List<ClusterMember> learners(Configuration present) {
        return present.roster().members().stream()
                .filter(member -> !member.voter())
                .toList();
    }

    private <T> T any(List<T> list) {
        return list.get(random.below(list.size()));
    }
}
