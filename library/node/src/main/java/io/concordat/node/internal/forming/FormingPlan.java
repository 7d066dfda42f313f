package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.MemberKeys;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.directory.ChosenSettings;
import io.concordat.node.internal.directory.InitialGroups;
import io.concordat.node.internal.directory.InitialSettings;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.member.NodeHeap;
import io.concordat.remote.internal.Protocols;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.PeerLookup;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node was given to form or join a cluster. All methods refuse with {@link ConfigRefused}.
 *
 * @param self among the founders, or a member that joins later
 * @param cluster the only one that it may join; null allows any, and forming
 * @param own the keys of a node, as they were given
 * @param agreed the keys of the first configuration, as they were given
 */
public record FormingPlan(
        List<Peer> founders,
        Peer self,
        ClusterSecret secret,
        @Nullable Bytes cluster,
        SortedMap<String, String> own,
        SortedMap<String, String> agreed) {
    private static final String PROTOCOL = "raft";

    static FormingPlan of(Map<String, String> settings) {
        SortedMap<String, String> own = new TreeMap<>();
        SortedMap<String, String> agreed = new TreeMap<>();
        settings.forEach((name, value) -> {
            ConfigKey key = ConfigKeys.named(name.strip());
            key.check(value.strip());
            (key.scope() == ConfigKey.Scope.NODE ? own : agreed).put(key.name(), key.portable(value.strip()));
        });
        List<Peer> founders = Peer.parseList(required(own, FormSettings.PEERS, "peers", FormSettings.PEERS_VARIABLE));
        for (Peer founder : founders) {
            if (founder.name().isEmpty()) {
                throw ConfigRefused.usage("the peer " + founder + " has no name", "NAME=" + founder);
            }
        }
        Peer self = self(required(own, FormSettings.SELF, "self", FormSettings.SELF_VARIABLE), founders);
        if (Settings.of(own).flag(FormSettings.LEARNER, false)
                && founders.stream().anyMatch(founder -> founder.name().equals(self.name()))) {
            throw ConfigRefused.usage(
                    self.name() + " is among the founders, which all vote, but it has " + FormSettings.LEARNER
                            + "=true",
                    "a name that is not in the list of peers, as NAME=HOST:PORT");
        }
        ClusterSecret secret = secret(required(own, FormSettings.SECRET_FILE, "secret", FormSettings.SECRET_VARIABLE));
        String id = own.getOrDefault(FormSettings.CLUSTER_ID, "");
        if (!id.matches("|[0-9a-fA-F]{32}")) {
            throw ConfigRefused.usage(
                    FormSettings.CLUSTER_ID + " = '" + id + "' is not a cluster id",
                    "the 32 hex digits of id in cluster.toml");
        }
        return new FormingPlan(founders, self, secret, id.isEmpty() ? null : Bytes.fromHex(id), own, agreed);
    }

    public static ClusterSecret secret(String file) {
        try {
            return PeerLookup.readSecret(Path.of(file));
        } catch (InvalidPathException e) {
            throw ConfigRefused.usage("the file of the secret: " + e.getMessage(), "a path");
        }
    }

    private static String required(Map<String, String> own, String key, String name, String variable) {
        String value = own.getOrDefault(key, "");
        if (value.isEmpty()) {
            throw ConfigRefused.usage(
                    "a node that forms a cluster needs peers, self and secret; missing: " + name,
                    name + "(…) in a program, --" + name + " on the command line, or " + variable);
        }
        return value;
    }

    private static Peer self(String text, List<Peer> founders) {
        if (!text.contains("=")) {
            return founders.stream()
                    .filter(founder -> founder.name().equals(text))
                    .findFirst()
                    .orElseThrow(() -> ConfigRefused.usage(
                            "this node is called '" + text + "', but no peer has that name",
                            "one of " + founders.stream().map(Peer::name).toList() + ", or " + text
                                    + "=HOST:PORT to join as a further member"));
        }
        Peer self = Peer.parse(text);
        if (!founders.contains(self)) {
            founders.forEach(self::requireApartFrom);
        }
        return self;
    }

    /**
     * With the {@code jvm.heap} that follows from a chosen size of the state. This JVM must have that much if the state
     * itself needs it. If only the queues do, the node starts with a warning.
     */
    FormingPlan withHeap(Set<String> hosted) {
        SortedMap<String, String> withGroups = new TreeMap<>(agreed);
        withGroups.putIfAbsent("groups", String.join(",", hosted));
        ChosenSettings chosen = new ChosenSettings(withGroups, own);
        SortedMap<String, String> sized = new TreeMap<>(chosen.grownHeap());
        if (sized.isEmpty()) {
            return this;
        }
        sized.putAll(own);
        FormingPlan plan = new FormingPlan(founders, self, secret, cluster, sized, agreed);
        if (chosen.exceedHeap()) {
            ClusterFile draft = plan.draft(hosted);
            int groups = draft.groups().size();
            NodeHeap.of(draft.settings(), groups, Settings.of(own), groups > 1).require();
        }
        return plan;
    }

    boolean staysLearner() {
        return Settings.of(own).flag(FormSettings.LEARNER, false);
    }

    /** For {@code node.toml}. The other keys of the node are given again at each start. */
    Settings stored() {
        SortedMap<String, String> stored = new TreeMap<>(own);
        stored.keySet().retainAll(Set.of("jvm.heap"));
        MemoryPlan.completeNode(stored);
        return Settings.of(stored);
    }

    /** The first configuration without id and keys. Without the key {@code groups}, it has the {@code hosted} ones. */
    ClusterFile draft(Set<String> hosted) {
        String protocol = ClusterFile.protocolName(agreed.getOrDefault("protocol", PROTOCOL));
        if (!protocol.equals(PROTOCOL)) {
            throw ConfigRefused.usage(
                    "a cluster with " + protocol + " cannot form from a shared secret: every member could act as its"
                            + " administrator, and add members until it outvotes the others",
                    "`concordat prepare` and `found` (in Java, the class Founding); or `concordat init --protocol "
                            + protocol
                            + "`; or form it with raft, add an administrator (`concordat"
                            + " client add --role admin --out DIR`) and with that key"
                            + " `concordat config set protocol pbft`");
        }
        if (!Settings.of(agreed).flag("tls", true)) {
            throw ConfigRefused.usage(
                    "peers prove their secret over TLS, so they cannot form with tls=false",
                    "`concordat init --insecure`");
        }
        SortedMap<String, String> settings = new TreeMap<>(agreed);
        settings.keySet().removeAll(ConfigKeys.OUTSIDE_SETTINGS);
        Protocols.checkSettings(PROTOCOL, Settings.of(settings));
        ConfigurationChecks.ofApprovals(Settings.of(settings), 1);
        ConfigurationChecks.ofPriorities(Settings.of(settings), withoutKeys());
        List<String> services =
                List.of(ConfigKeys.text(Settings.of(agreed), "services").split("\\s*,\\s*"));
        List<GroupEntry> groups = InitialGroups.of(services, agreed.getOrDefault("groups", String.join(",", hosted)));
        SortedMap<String, String> all = new TreeMap<>(stored().values());
        all.putAll(own);
        Settings planned =
                InitialSettings.plan(settings, groups.size(), Settings.of(all)).settings();
        return new ClusterFile(
                Bytes.EMPTY,
                PROTOCOL,
                List.of(),
                List.of(),
                List.of(),
                groups,
                planned,
                new TreeMap<>(),
                Revisions.OLDEST);
    }

    /** The founders, with their numbers and names. */
    private Roster withoutKeys() {
        List<ClusterMember> members = new ArrayList<>();
        for (Peer founder : founders) {
            members.add(member(founder, members.size() + 1, Hash.ZERO.bytes()).asVoter(true));
        }
        return new Roster(PROTOCOL, members);
    }

    /** What the founders compare. Each value has one spelling. */
    SortedMap<String, String> terms(ClusterFile draft) {
        SortedMap<String, String> terms =
                new TreeMap<>(ConfigKeys.explicit(Settings.of(agreed)).values());
        // The limits that were not given follow from it.
        terms.put("jvm.heap", (ConfigKeys.bytes(Settings.of(own), "jvm.heap") >> 20) + "MiB");
        terms.entrySet().removeIf(each -> ConfigKeys.same(each.getKey(), each.getValue(), null));
        terms.put("peers", founders.stream().map(Peer::toString).collect(Collectors.joining(",")));
        terms.put("services", String.join(",", draft.groups().get(0).services()));
        terms.put("groups", draft.groups().stream().map(GroupEntry::name).collect(Collectors.joining(",")));
        return terms;
    }

    /** {@code answers} are those of the founders, in their order. */
    ClusterFile first(ClusterFile draft, Bytes id, List<FormingAnswer.Empty> answers) {
        Bytes admin = secret.administrator(id).publicKey();
        List<NodeEntry> nodes = new ArrayList<>();
        SortedMap<Bytes, String> names = new TreeMap<>(Map.of(admin, EnrolledClient.SECRET));
        for (Peer founder : founders) {
            FormingAnswer.Empty keys = answers.get(nodes.size());
            nodes.add(ClusterFile.entry(member(founder, nodes.size() + 1, keys.key())));
            names.put(keys.key(), founder.name());
            names.put(keys.programKey(), MemberKeys.nameFor(founder.name()));
        }
        List<Bytes> programs =
                answers.stream().map(FormingAnswer.Empty::programKey).toList();
        return new ClusterFile(
                id,
                PROTOCOL,
                nodes,
                programs,
                List.of(admin),
                draft.groups(),
                draft.settings(),
                names,
                Revisions.NEWEST);
    }

    /** {@code peer} as a learner. */
    static ClusterMember member(Peer peer, int node, Bytes key) {
        int port = peer.address().port();
        return new ClusterMember(node, key, false, peer.address().host(), port, port + 1, peer.name());
    }

    /** Refuses the directory of another member, as after volumes were swapped. */
    void requireOwn(NodeDirectory directory) {
        Bytes id = directory.epochs().first().id();
        if (cluster != null && !cluster.equals(id)) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_CLUSTER,
                    directory.home() + " belongs to cluster " + id.toHex() + ", not to " + cluster.toHex(),
                    "a directory of that cluster, or an empty one");
        }
        String name = directory.self(directory.epochs().known()).name();
        if (!name.isEmpty() && !name.equals(self.name())) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_IDENTITY,
                    directory.home() + " is the directory of the member " + name + ", not of " + self.name(),
                    "a directory of its own for each member");
        }
    }
}
