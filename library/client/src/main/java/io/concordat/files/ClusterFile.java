package io.concordat.files;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.config.Membership.Member;
import io.concordat.config.Settings;
import io.concordat.config.internal.ProtocolTraits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code cluster.toml}: the configuration that all nodes and clients of a cluster share.
 *
 * @param id 16 random bytes, made by init
 * @param settings agreed keys that differ from their defaults
 * @param names the names of members and clients, by their keys; see also {@link #nameOfKeyOf}
 * @param revision the revision of the engine, with which the cluster begins
 */
public record ClusterFile(
        Bytes id,
        String protocol,
        List<NodeEntry> nodes,
        List<Bytes> clients,
        List<Bytes> admins,
        List<GroupEntry> groups,
        Settings settings,
        SortedMap<Bytes, String> names,
        int revision) {
    public static final String NAME = "cluster.toml";
    private static final int LONGEST_SHOWN = 24;
    private static final String OF_NODE = "@node-";
    private static final List<String> PLAIN =
            List.of("id", "protocol", "member", "clients", "admins", "group", "name", "settings");

    /** One node: its addresses, and the key that signs its messages. */
    public record NodeEntry(int node, String host, int peerPort, int clientPort, Bytes publicKey) {}

    /** One replicated state machine, made of services. */
    public record GroupEntry(int id, String name, List<String> services) {}

    public ClusterFile {
        nodes = nodes.stream().sorted(Comparator.comparingInt(NodeEntry::node)).toList();
        clients = clients.stream().sorted().toList();
        names = Collections.unmodifiableSortedMap(new TreeMap<>(names));
        admins = admins.stream().sorted().toList();
        groups = groups.stream().sorted(Comparator.comparingInt(GroupEntry::id)).toList();
    }

    public ClusterFile withNames(SortedMap<Bytes, String> others) {
        return new ClusterFile(id, protocol, nodes, clients, admins, groups, settings, others, revision);
    }

    public ClusterFile withRevision(int other) {
        return new ClusterFile(id, protocol, nodes, clients, admins, groups, settings, names, other);
    }

    public ClusterFile withNodes(List<NodeEntry> others) {
        return new ClusterFile(id, protocol, others, clients, admins, groups, settings, names, revision);
    }

    /** Throws {@link ConfigRefused}. */
    public static ClusterFile read(Path file) {
        return parse(TomlFile.content(file), file.toString());
    }

    /** Reads the content of such a file. Throws {@link ConfigRefused}, which names {@code origin}. */
    public static ClusterFile parse(String text, String origin) {
        TomlFile toml = TomlFile.parse(text, origin, false);
        SortedMap<String, String> settings = toml.flattened("settings", List.of());
        ConfigKeys.check(settings, ConfigKey.Scope.CLUSTER, NAME);
        for (String key : ConfigKeys.OUTSIDE_SETTINGS) {
            if (settings.containsKey(key)) {
                throw ConfigRefused.usage(
                        origin + ": " + key + " has no effect under [settings]",
                        "protocol at the top of the file, services and further groups under [[group]]");
            }
        }
        ConfigKeys.checkExpanded(settings, origin);
        if (settings.containsKey(RestoreFloor.KEY)) {
            throw ConfigRefused.usage(
                    origin + ": " + RestoreFloor.KEY + " has no effect in a file", "--floor of restore or recover");
        }
        settings.replaceAll((key, value) -> ConfigKeys.named(key).portable(value));
        settings.entrySet().removeIf(each -> PbftDefences.isOff(each.getKey(), each.getValue()));
        toml.allowOnly("here", PLAIN);
        List<NodeEntry> nodes = new ArrayList<>();
        for (TomlFile member : toml.tables("member")) {
            member.allowOnly("in [[member]]", List.of("node", "host", "peer-port", "client-port", "public-key"));
            nodes.add(new NodeEntry(
                    member.number("node"),
                    member.text("host").strip(),
                    member.port("peer-port"),
                    member.port("client-port"),
                    member.hex("public-key", 32)));
        }
        List<GroupEntry> groups = new ArrayList<>();
        for (TomlFile group : toml.tables("group")) {
            group.allowOnly("in [[group]]", List.of("id", "name", "services", "revision"));
            groups.add(new GroupEntry(group.number("id"), group.text("name"), group.textList("services")));
        }
        requireDistinct(
                origin,
                "[[member]] with node",
                nodes.stream().map(NodeEntry::node).toList());
        requireDistinct(
                origin, "[[group]] with id", groups.stream().map(GroupEntry::id).toList());
        requireDistinct(
                origin,
                "[[group]] with name",
                groups.stream().map(GroupEntry::name).toList());
        return new ClusterFile(
                toml.hex("id", 16),
                protocolName(toml.text("protocol")),
                nodes,
                toml.hexList("clients", 32),
                toml.hexList("admins", 32),
                groups,
                Settings.of(settings),
                names(toml, nodes, origin),
                revision(toml, origin));
    }

    /** It stands in the groups because clients of earlier releases refuse an unknown key anywhere above them. */
    private static int revision(TomlFile toml, String origin) {
        List<Integer> named = toml.tables("group").stream()
                .filter(group -> group.has("revision"))
                .map(group -> group.number("revision"))
                .distinct()
                .toList();
        if (named.size() > 1 || named.stream().anyMatch(revision -> revision < Revisions.OLDEST)) {
            throw ConfigRefused.usage(
                    origin + ": the groups have the engine revisions " + named,
                    "in each [[group]] the same revision, as `concordat init` wrote it");
        }
        return named.isEmpty() ? Revisions.OLDEST : named.get(0);
    }

    private static SortedMap<Bytes, String> names(TomlFile toml, List<NodeEntry> nodes, String origin) {
        SortedMap<Bytes, String> names = new TreeMap<>();
        for (TomlFile entry : toml.has("name") ? toml.tables("name") : List.<TomlFile>of()) {
            entry.allowOnly("in [[name]]", List.of("name", "public-key"));
            String name = entry.text("name");
            if (!name.matches("[\\w.@-]{1,128}")) {
                throw ConfigRefused.usage(origin + ": '" + name + "' is not a valid name", "letters, digits, . _ -");
            }
            names.put(entry.hex("public-key", 32), name);
        }
        SortedMap<Bytes, String> ofClients = new TreeMap<>(names);
        nodes.forEach(node -> ofClients.remove(node.publicKey()));
        requireDistinct(origin, "client with name", List.copyOf(ofClients.values()));
        return names;
    }

    private static void requireDistinct(String origin, String what, List<?> values) {
        Set<Object> seen = new HashSet<>();
        for (Object value : values) {
            if (!seen.add(value)) {
                throw ConfigRefused.usage(origin + ": there is a second " + what + " = " + value, "each once");
            }
        }
    }

    /** Accepts {@code Raft} and {@code PBFT}. Names of other protocols stay as they are. */
    public static String protocolName(String typed) {
        String name = typed.strip().toLowerCase(Locale.ROOT);
        return ProtocolTraits.of(name).isBuiltIn() ? name : typed;
    }

    public String write() {
        StringBuilder out = new StringBuilder();
        out.append("# What all nodes and clients of this cluster agree on; written by `concordat init`.\n")
                .append("# The same file is in every node's directory: a difference is refused when nodes meet.\n");
        out.append("id = \"").append(id.toHex()).append("\"\n");
        out.append("protocol = \"").append(protocol).append("\"\n");
        out.append("# Public keys (Ed25519) that may use the cluster.\n");
        out.append("clients = ").append(list(hex(clients))).append('\n');
        out.append("admins = ").append(list(hex(admins))).append('\n');
        for (GroupEntry group : groups) {
            out.append("\n[[group]]\nid = ").append(group.id());
            out.append("\nname = ").append(TomlFile.quoted(group.name()));
            out.append("\nservices = ").append(list(group.services())).append('\n');
            if (revision() > Revisions.OLDEST) {
                out.append("revision = ").append(revision()).append('\n');
            }
        }
        for (NodeEntry node : nodes) {
            out.append("\n[[member]]\nnode = ").append(node.node());
            out.append("\nhost = ").append(TomlFile.quoted(node.host()));
            out.append("\npeer-port = ").append(node.peerPort());
            out.append("\nclient-port = ").append(node.clientPort());
            out.append("\npublic-key = \"").append(node.publicKey().toHex()).append("\"\n");
        }
        names().forEach((key, name) -> {
            out.append("\n[[name]]\nname = ").append(TomlFile.quoted(name));
            out.append("\npublic-key = \"").append(key.toHex()).append("\"\n");
        });
        out.append("\n# Keys that differ from their defaults; `concordat config docs` lists all.\n[settings]\n");
        settings.values().forEach((k, v) -> {
            // No client needs the floor.
            if (!k.equals(RestoreFloor.KEY)) {
                out.append(k).append(" = ").append(TomlFile.quoted(v)).append('\n');
            }
        });
        return out.toString();
    }

    private static List<String> hex(List<Bytes> keys) {
        return keys.stream().map(Bytes::toHex).toList();
    }

    private static String list(List<String> values) {
        return values.stream().map(TomlFile::quoted).collect(Collectors.joining(", ", "[", "]"));
    }

    public boolean tls() {
        return settings.flag("tls", true);
    }

    public boolean signatures() {
        return settings.flag("signatures", true);
    }

    public Limits limits() {
        return ConfigKeys.limits(settings);
    }

    public NodeEntry node(int number) {
        return nodes.stream()
                .filter(n -> n.node() == number)
                .findFirst()
                .orElseThrow(() -> ConfigRefused.usage(
                        "there is no node " + number + " in " + NAME,
                        "one of " + nodes.stream().map(NodeEntry::node).toList()));
    }

    public GroupEntry group(String name) {
        return groups.stream()
                .filter(g -> g.name().equals(name))
                .findFirst()
                .orElseThrow(() -> ConfigRefused.usage(
                        "there is no group '" + name + "'",
                        "one of " + groups.stream().map(GroupEntry::name).toList()));
    }

    /** The first membership of every group. Administrators may send commands as clients do. */
    public Membership genesis() {
        List<Bytes> keys = new ArrayList<>(clients);
        keys.addAll(admins);
        return new Membership(
                0, nodes.stream().map(n -> new Member(n.node(), n.publicKey())).toList(), keys, admins);
    }

    /** The members of epoch 0. */
    public Roster roster() {
        return new Roster(
                protocol,
                nodes.stream()
                        .map(n -> new ClusterMember(
                                n.node(),
                                n.publicKey(),
                                true,
                                n.host(),
                                n.peerPort(),
                                n.clientPort(),
                                names().getOrDefault(n.publicKey(), "")))
                        .toList());
    }

    /** Group 0 in epoch 0; {@link EpochsFile} continues it. */
    public EpochHistory history() {
        return new EpochHistory(id, roster());
    }

    /** The clients and administrators of epoch 0. */
    public List<EnrolledClient> enrolled() {
        return Stream.concat(clients.stream(), admins.stream())
                .distinct()
                .map(this::enrolled)
                .toList();
    }

    private EnrolledClient enrolled(Bytes key) {
        String name = names().getOrDefault(key, "");
        return name.matches(OF_NODE + "[1-9]\\d{0,8}") && !admins.contains(key)
                ? Invitation.ofNode(Integer.parseInt(name.substring(OF_NODE.length())), key)
                : new EnrolledClient(name, key, admins.contains(key));
    }

    /** The name in this file for the client key in the directory of {@code node}. No user can choose it. */
    public static String nameOfKeyOf(int node) {
        return OF_NODE + node;
    }

    /** The same cluster in another epoch, without its learners. */
    public ClusterFile at(Configuration configuration) {
        TreeMap<String, String> differing =
                new TreeMap<>(configuration.settings().values());
        differing.entrySet().removeIf(each -> ConfigKeys.same(each.getKey(), each.getValue(), null));
        return new ClusterFile(
                id,
                configuration.roster().protocol(),
                configuration.roster().voters().stream().map(ClusterFile::entry).toList(),
                keys(configuration, false),
                keys(configuration, true),
                configuration.groups().stream()
                        .map(group -> new GroupEntry(group.id(), group.name(), group.services()))
                        .toList(),
                Settings.of(differing),
                new TreeMap<>(),
                configuration.revision());
    }

    public static NodeEntry entry(ClusterMember member) {
        return new NodeEntry(member.node(), member.host(), member.peerPort(), member.clientPort(), member.key());
    }

    private static List<Bytes> keys(Configuration configuration, boolean admin) {
        return configuration.clients().stream()
                .filter(client -> client.admin() == admin)
                .map(EnrolledClient::key)
                .toList();
    }

    /**
     * What nodes compare when they connect, by key. Addresses are left out: two nodes may use different addresses for a
     * third one, and moving a node must not stop the others. Clients' and administrators' keys are left out, so that
     * they can change while nodes are restarted one after the other.
     */
    public SortedMap<String, String> agreed() {
        TreeMap<String, String> agreed = new TreeMap<>();
        settings.values().forEach((key, value) -> agreed.put(key, shown(value)));
        agreed.put("protocol", shown(protocol));
        agreed.put(
                "member",
                shown(nodes.stream()
                        .map(n -> n.node() + " " + n.publicKey().toHex())
                        .collect(Collectors.joining(","))));
        agreed.put(
                "group",
                shown(groups.stream()
                        .map(g -> g.id() + " " + g.name() + " " + g.services())
                        .collect(Collectors.joining(","))));
        return agreed;
    }

    private static String shown(String value) {
        return shown(value, LONGEST_SHOWN);
    }

    /**
     * The value as nodes exchange it: a hash if it is long, because all keys must fit the first message of a
     * connection.
     *
     * @param longest at most 64
     */
    public static String shown(String value, int longest) {
        boolean plain = value.length() <= longest && value.chars().allMatch(c -> c >= ' ' && c <= '~');
        return plain ? value : "#" + Hash.of(Bytes.utf8(value)).bytes().toHex().substring(0, 16);
    }
}
