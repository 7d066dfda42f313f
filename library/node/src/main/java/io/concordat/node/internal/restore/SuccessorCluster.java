package io.concordat.node.internal.restore;

import io.concordat.approval.internal.ConfigurationFacts;
import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.GroupDefinition;
import io.concordat.change.Roster;
import io.concordat.change.internal.ClientRights;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.GroupRules;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.UpgradeRisks;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.engine.internal.epoch.kept.SchemaFile;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.execution.schema.StoredSchema;
import io.concordat.engine.internal.host.restore.RestoredGroup;
import io.concordat.engine.internal.host.restore.SavedStates;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.RestoredCluster;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.forming.FormingPlan;
import io.concordat.node.internal.process.NodeShutdown;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that continues the state of another one. It has a new id and new member keys, so no old member can join it
 * and no old signature counts in it. Groups, settings and the given keys of clients stay.
 */
public final class SuccessorCluster {
    private final SortedMap<Integer, Ed25519Key> keys = new TreeMap<>();
    private final SortedMap<Integer, Signer> signers = new TreeMap<>();
    private final Configuration next;
    private final ClusterFile first;
    private final long floor;

    /**
     * Throws {@link ConfigRefused}.
     *
     * @param wanted with voters only, whose keys are replaced
     * @param secret the file of a cluster that has formed from a secret; null ends the power of that secret
     */
    public SuccessorCluster(Configuration wanted, long floor, @Nullable Path secret) {
        SecureRandom random = new SecureRandom();
        byte[] id = new byte[GroupContext.CLUSTER_ID_LENGTH];
        random.nextBytes(id);
        List<ClusterMember> members = new ArrayList<>();
        for (ClusterMember member : wanted.roster().members()) {
            Ed25519Key key = Ed25519Key.generate(random);
            keys.put(member.node(), key);
            signers.put(member.node(), new Ed25519Signer(key.seed()));
            members.add(member.withKey(key.publicKey()));
        }
        Roster roster = new Roster(wanted.roster().protocol(), members);
        List<GroupDefinition> groups = wanted.groups().stream()
                .map(group -> new GroupDefinition(group.id(), group.name(), group.services(), group.versions(), 0))
                .toList();
        // Members that are added later must not get the number, and so the directory, of an old one.
        Roster highest = new Roster(
                roster.protocol(),
                List.of(new ClusterMember(wanted.lastNode(), members.get(0).key(), true, "", 0, 0, "")));
        TreeMap<String, String> agreed = new TreeMap<>(wanted.settings().values());
        agreed.remove(RestoreFloor.KEY);
        Configuration origin = Configuration.first(
                        highest, clients(wanted, Bytes.wrap(id), secret), groups, Settings.of(agreed), Revisions.NEWEST)
                .withRoster(roster);
        this.next = RestoreFloor.keptIn(
                        ClientRights.carried(wanted, GroupRules.typesCarried(wanted, origin.next())), floor)
                .withEndedKeys(wanted, List.of());
        if (next.encode().length() > Configuration.MAX_BYTES) {
            throw ConfigRefused.usage("there is no room for the keys of further clients", "fewer nodes");
        }
        ConfigurationChecks.ofStart(next);
        // The file has no floor, because no client needs it.
        this.first = new ClusterFile(
                        Bytes.wrap(id),
                        "",
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        Settings.NONE,
                        new TreeMap<>(),
                        Revisions.OLDEST)
                .at(origin)
                .withNames(names(members, wanted.clients()));
        this.floor = floor;
    }

    /**
     * {@code secret} if it may have power again, else null. A switch to PBFT has revoked it only because that protocol
     * cannot have one. The history does not tell whether an operator had revoked it before, hence a warning.
     */
    public static @Nullable Path rightful(@Nullable Path secret, Configuration old, EpochHistory history) {
        // The founders of init have no names. A cluster that 0.3 has restored has them from epoch 1 on.
        boolean formed = history.roster(Math.min(1, history.epoch())).voters().stream()
                .anyMatch(voter -> !voter.name().isEmpty());
        boolean switched = LongStream.rangeClosed(0, history.epoch())
                .anyMatch(epoch -> history.roster(epoch).byzantine());
        return old.clients().stream().anyMatch(EnrolledClient::isOfSecret) || (formed && switched) ? secret : null;
    }

    /** The key of a secret follows from the cluster's id, so the old one is of no use. */
    private static List<EnrolledClient> clients(Configuration wanted, Bytes id, @Nullable Path secret) {
        List<EnrolledClient> clients = new ArrayList<>(wanted.clients());
        clients.removeIf(EnrolledClient::isOfSecret);
        if (secret != null && !wanted.roster().byzantine() && !Threshold.isJoint(wanted.settings())) {
            Ed25519Key key = FormingPlan.secret(secret.toString()).administrator(id);
            clients.add(new EnrolledClient(EnrolledClient.SECRET, key.publicKey(), true));
        }
        return clients;
    }

    private static SortedMap<Bytes, String> names(List<ClusterMember> members, List<EnrolledClient> clients) {
        SortedMap<Bytes, String> names = new TreeMap<>();
        clients.stream()
                .filter(client -> client.equals(Invitation.ofNode(Invitation.nodeOf(client), client.key())))
                .forEach(client -> names.put(client.key(), ClusterFile.nameOfKeyOf(Invitation.nodeOf(client))));
        // Through the Java API a member can have a name that cluster.toml cannot hold.
        members.stream()
                .filter(member -> member.name().matches("[\\w.-]{1,128}"))
                .forEach(member -> names.put(member.key(), member.name()));
        return names;
    }

    /** Tells what differs from the cluster {@code old} although the operator has not asked for it. */
    public void warnOfChanges(Configuration old, Consumer<String> warnings) {
        warnOfNewPowers(old, warnings);
        UpgradeRisks.ofRevision(old, next.revision()).ifPresent(warnings);
        if (old.revision() < next.revision()
                && old.groups().stream().anyMatch(group -> group.services().isEmpty())) {
            warnings.accept("The old cluster ran engine revision " + old.revision() + ", and the new one runs "
                    + next.revision() + " at once. A command fails if it does what that revision forbids: see"
                    + " docs/operate/upgrade.md. To keep the old rules, use the earlier release for this step.");
        }
    }

    /** If a secret has power that had none in {@code old}, or a key escapes the restrictions of that cluster. */
    private void warnOfNewPowers(Configuration old, Consumer<String> warnings) {
        if (next.clients().stream().anyMatch(EnrolledClient::isOfSecret)
                && old.clients().stream().noneMatch(EnrolledClient::isOfSecret)) {
            warnings.accept("The old cluster had no valid secret, and the given one is an administrator of the new"
                    + " cluster. If others know it, run `concordat client revoke cluster-secret`.");
        }
        List<EnrolledClient> freed = new ArrayList<>();
        List<EnrolledClient> added = new ArrayList<>();
        for (EnrolledClient client : next.clients()) {
            if (next.rights(client.key()).isEmpty() && !client.isOfSecret()) {
                Optional<Bytes> before = predecessor(client, old);
                if (before.isEmpty()) {
                    added.add(client);
                } else if (before.flatMap(old::rights).isPresent()) {
                    freed.add(client);
                }
            }
        }
        if (!freed.isEmpty()) {
            warnings.accept("The keys " + ConfigurationFacts.names(freed) + " were restricted, and may now read and"
                    + " write everything. Check them with `concordat client ls`.");
        }
        // An administrator that decides alone is never restricted.
        added.removeIf(EnrolledClient::admin);
        if (!added.isEmpty()
                && old.clients().stream()
                        .anyMatch(client -> old.rights(client.key()).isPresent())) {
            warnings.accept(
                    "Give applications keys with their own rights, because these keys in new client.toml files are"
                            + " unrestricted: " + String.join(", ", ConfigurationFacts.names(added)) + ".");
        }
    }

    /** The key itself if {@code old} had it. Otherwise the one whose name it has taken, as that of a member does. */
    private static Optional<Bytes> predecessor(EnrolledClient client, Configuration old) {
        return old.clients().stream()
                .filter(each -> each.key().equals(client.key())
                        || (!client.name().isEmpty() && each.name().equals(client.name())))
                .map(EnrolledClient::key)
                .findFirst();
    }

    public ClusterFile first() {
        return first;
    }

    public RestoredCluster result(SortedMap<String, Long> indexes) {
        return new RestoredCluster(first.id().toHex(), first.protocol(), List.copyOf(keys.keySet()), floor, indexes);
    }

    /** Writes and syncs the data of each node. Returns the epochs of the new cluster. */
    public EpochHistory writeData(IntFunction<Path> homes, SavedStates states) throws IOException {
        SortedMap<Integer, Disk> disks = new TreeMap<>();
        EpochHistory history = first.history();
        try {
            for (int node : keys.keySet()) {
                disks.put(node, newDisk(homes.apply(node), node));
            }
            for (GroupDefinition group : next.groups()) {
                RestoredGroup restored = new RestoredGroup(
                        first.history().forGroup(group.id(), 0),
                        next,
                        signers,
                        states.of(group),
                        new Restoration(floor, states.newRules(group)));
                StoredSchema schema = states.schema(group);
                for (Map.Entry<Integer, Disk> disk : disks.entrySet()) {
                    restored.writeTo(disk.getValue(), disk.getKey());
                    if (schema != null) {
                        new SchemaFile(0, schema).write(disk.getValue(), group.id());
                    }
                }
                history = group.id() == 0 ? restored.history() : history;
            }
            for (Disk disk : disks.values()) {
                disk.close();
            }
        } finally {
            disks.values().forEach(disk -> NodeShutdown.closeEach(disk::abandon));
        }
        for (int node : keys.keySet()) {
            DurableFiles.syncTree(homes.apply(node).resolve(NodeFile.DATA));
        }
        return history;
    }

    /** The directory around the data of {@code node}, with its key. */
    public NewHome home(Path directory, int node, EpochHistory history) {
        return new NewHome(directory, first)
                .secret(
                        NodeFile.KEY_FILE,
                        Objects.requireNonNull(keys.get(node)).pem())
                .epochs(history);
    }

    private Disk newDisk(Path home, int node) throws IOException {
        DurableFiles.createDirectories(home);
        DataDirectory.create(home.resolve(NodeFile.DATA), first.id(), node);
        DataDirectory data = DataDirectory.open(home.resolve(NodeFile.DATA), first.id(), node);
        return RocksDisk.open(data, true, 0, disk -> data.markChanging());
    }
}
