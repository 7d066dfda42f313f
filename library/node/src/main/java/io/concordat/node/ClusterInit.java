package io.concordat.node;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.RestoreFloor;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.files.OutputDirectory;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.directory.ChosenSettings;
import io.concordat.node.internal.directory.InitialSettings;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.remote.internal.Protocols;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Makes a cluster's directory: cluster.toml, two clients, and a self-contained directory per node. Everything is
 * checked before the first file is written.
 *
 * @param hosts one for all nodes, or one per node; {@code HOST:PORT} has its own base port
 * @param settings keys of either file, as {@code --set} gives them
 */
public record ClusterInit(
        Path directory,
        String protocol,
        int nodes,
        List<String> hosts,
        int basePort,
        Map<String, String> settings,
        boolean insecure) {
    private static final int PORTS_PER_NODE = 10;

    public ClusterInit {
        protocol = ClusterFile.protocolName(protocol);
    }

    /** Throws {@link ConfigRefused} when an option is wrong; then nothing was written. */
    public ClusterFile write() throws IOException {
        check();
        List<HostAddress> addresses = addresses();
        SecureRandom random = new SecureRandom();
        List<Ed25519Key> keys = new ArrayList<>();
        List<NodeEntry> entries = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            Ed25519Key key = Ed25519Key.generate(random);
            keys.add(key);
            HostAddress at = addresses.get(node - 1);
            entries.add(new NodeEntry(node, at.host(), at.port(), at.port() + 1, key.publicKey()));
        }
        ClientFile client = new ClientFile(Ed25519Key.generate(random), false);
        ClientFile admin = new ClientFile(Ed25519Key.generate(random), true);
        // For the programs that host the nodes: each is a client of the cluster under a key of its own.
        List<ClientFile> programs = keys.stream()
                .map(node -> new ClientFile(Ed25519Key.generate(random), false))
                .toList();
        TreeMap<Bytes, String> names = new TreeMap<>();
        for (int node = 1; node <= nodes; node++) {
            names.put(programs.get(node - 1).key().publicKey(), ClusterFile.nameOfKeyOf(node));
        }
        byte[] id = new byte[16];
        random.nextBytes(id);
        InitialSettings initial = InitialSettings.of(protocol, settingsOf(ConfigKey.Scope.CLUSTER), ofNodes(), nodes);
        ClusterFile cluster = new ClusterFile(
                Bytes.wrap(id),
                protocol,
                entries,
                Stream.concat(Stream.of(client), programs.stream())
                        .map(file -> file.key().publicKey())
                        .toList(),
                List.of(admin.key().publicKey()),
                initial.groups(),
                initial.agreed(),
                names,
                Revisions.NEWEST);
        ConfigurationChecks.ofApprovals(cluster.settings(), 1);
        ConfigurationChecks.ofPriorities(cluster.settings(), cluster.roster());
        return OutputDirectory.fill(directory, () -> {
            writeAll(cluster, keys, programs, client, admin);
            new ChosenSettings(settingsOf(ConfigKey.Scope.CLUSTER), settings).logConsequences(cluster, ofNodes());
            return cluster;
        });
    }

    private Settings ofNodes() {
        TreeMap<String, String> own = settingsOf(ConfigKey.Scope.NODE);
        own.putAll(new ChosenSettings(settingsOf(ConfigKey.Scope.CLUSTER), own).grownHeap());
        return Settings.of(own);
    }

    List<HostAddress> addresses() {
        String services = settingsOf(ConfigKey.Scope.CLUSTER).getOrDefault("services", "");
        boolean etcd = List.of(services.split("\\s*,\\s*", -1)).contains("etcd");
        int ports = etcd ? 4 : Settings.of(settingsOf(ConfigKey.Scope.NODE)).flag("http.enabled", false) ? 3 : 2;
        List<HostAddress> all = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            HostAddress named = HostAddress.parse(hosts.get(hosts.size() == 1 ? 0 : i), basePort);
            int port = named.port() + (hosts.size() == 1 ? PORTS_PER_NODE * i : 0);
            HostAddress address = new HostAddress(named.host(), port);
            if (port < 1 || port + ports - 1 > 65_535) {
                throw ConfigRefused.usage(address + " leaves no room for " + ports + " ports", "ports from 1 to 65535");
            }
            for (HostAddress other : all) {
                if (other.host().equalsIgnoreCase(address.host()) && Math.abs(other.port() - port) < ports) {
                    throw ConfigRefused.usage(
                            "the nodes at " + other + " and " + address + " would share a port; each uses " + ports,
                            "one host for all nodes, different hosts, or HOST:PORT with ports 10 apart");
                }
            }
            all.add(address);
        }
        return all;
    }

    private void writeAll(
            ClusterFile cluster, List<Ed25519Key> keys, List<ClientFile> programs, ClientFile client, ClientFile admin)
            throws IOException {
        // Another command may have filled it since the check.
        requireNew(directory);
        Settings own = ofNodes();
        List<NewHome> homes = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            NewMember member = new NewMember(node, keys.get(node - 1), programs.get(node - 1), own);
            homes.add(NewHome.of(directory.resolve("node-" + node), cluster, member));
        }
        homes.add(new NewHome(directory, cluster)
                .secret(ClientFile.NAME, client.write())
                .secret(ClientFile.ADMIN, admin.write()));
        NewHome.writeAll(homes);
    }

    /** Throws {@link ConfigRefused} unless {@code directory} is new, empty, or holds empty volumes for nodes. */
    public static void requireNew(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        if (!Files.isDirectory(directory)) {
            throw ConfigRefused.usage(directory + " is not a directory", "a new or empty directory");
        }
        for (Path entry : Volume.list(directory)) {
            if (!isNewHome(entry)) {
                throw ConfigRefused.usage(directory + " is not empty; nothing was touched", "a new or empty directory");
            }
        }
    }

    private static boolean isNewHome(Path home) throws IOException {
        if (!String.valueOf(home.getFileName()).matches("node-\\d+") || !Files.isDirectory(home)) {
            return false;
        }
        Path data = home.resolve(NodeFile.DATA);
        List<Path> content = Volume.list(home);
        return content.isEmpty()
                || (content.equals(List.of(data)) && Volume.holdsNoFile(data) && DataDirectory.isEmpty(data));
    }

    void check() throws IOException {
        requireNew(directory);
        Protocols.named(protocol);
        if (nodes < 1 || nodes > 63) {
            throw ConfigRefused.usage("a cluster of " + nodes + " nodes", "1 to 63 nodes");
        }
        if (hosts.size() != 1 && hosts.size() != nodes) {
            throw ConfigRefused.usage(hosts.size() + " hosts for " + nodes + " nodes", "one host, or one per node");
        }
        for (String host : hosts) {
            String doubt = HostAddress.doubt(host);
            if (doubt != null) {
                throw ConfigRefused.usage("the host " + doubt, "");
            }
        }
        if (basePort < 1 || basePort + PORTS_PER_NODE * nodes > 65_535) {
            throw ConfigRefused.usage(
                    "base port " + basePort + " leaves no room for the ports of all nodes",
                    "a port from 1 to " + (65_535 - 10 * nodes));
        }
        InitialSettings.checkNewNode(settingsOf(ConfigKey.Scope.NODE), "--base-port");
        if (settingsOf(ConfigKey.Scope.CLUSTER).containsKey(RestoreFloor.KEY)) {
            throw ConfigRefused.usage(RestoreFloor.KEY + " cannot be set", "--floor of restore or recover");
        }
        Protocols.checkSettings(protocol, Settings.of(settingsOf(ConfigKey.Scope.CLUSTER)));
    }

    TreeMap<String, String> settingsOf(ConfigKey.Scope scope) {
        TreeMap<String, String> found = new TreeMap<>();
        settings.forEach((key, value) -> {
            ConfigKey known = ConfigKeys.named(key.strip());
            if (known.scope() == scope) {
                found.put(known.name(), known.portable(value.strip()));
            }
        });
        if (scope == ConfigKey.Scope.NODE) {
            MemoryPlan.completeNode(found);
        }
        if (insecure && scope == ConfigKey.Scope.CLUSTER) {
            found.put("tls", "false");
            if (!Protocols.named(protocol).replies().everyMember()) {
                // Clients of PBFT do not trust a single member. They need signatures.
                found.put("signatures", "false");
            }
        }
        return found;
    }
}
