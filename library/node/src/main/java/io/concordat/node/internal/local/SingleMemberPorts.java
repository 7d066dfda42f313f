package io.concordat.node.internal.local;

import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.NodeEntry;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.files.NodeFile;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.directory.EpochFiles;
import io.concordat.node.internal.directory.LocalCluster;
import io.concordat.node.internal.directory.NewHome;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.directory.SingleMemberFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Turns the directory of a group of one into that of an ordinary node, whose cluster can grow. */
public final class SingleMemberPorts {
    private SingleMemberPorts() {}

    /**
     * Does nothing to a directory that has ports already. A crash leaves it as one kind or the other.
     *
     * @return the entries of {@code settings} that belong to the node
     */
    public static SortedMap<String, String> open(
            Path home, String address, SortedMap<String, Supplier<StateMachine>> machines, Map<String, String> settings)
            throws IOException, StartRefused {
        HostAddress at = HostAddress.parse(address, 0);
        if (at.port() < 1 || at.port() > 65_534) {
            throw ConfigRefused.usage(at + " leaves no room for 2 ports", "a port from 1 to 65534");
        }
        TreeMap<String, String> own = new TreeMap<>();
        TreeMap<String, String> agreed = new TreeMap<>();
        settings.forEach((name, value) -> {
            ConfigKeys.named(name).check(value);
            (ConfigKeys.named(name).scope() == ConfigKey.Scope.NODE ? own : agreed).put(name, value);
        });
        if (Files.notExists(home.resolve(NodeFile.NAME))) {
            ConfigKeys.checkAlone(agreed);
            LocalSetup local;
            try (LocalMember member = new SingleMember(home, machines, Settings.of(settings), reason -> {}).start(at)) {
                local = member.local;
            }
            write(home, local, at);
        }
        SingleMemberFile.delete(home);
        requireInForce(home, agreed);
        NodeDirectory.read(home, NodeFile.read(home).with(own)).warnUnlessAt(at);
        return own;
    }

    private static void write(Path home, LocalSetup local, HostAddress at) throws IOException {
        LocalCluster cluster = local.cluster();
        ClusterFile first = local.first();
        Ed25519Key key = cluster.key(SingleMemberFile.MEMBER);
        NodeEntry self = new NodeEntry(SingleMemberFile.MEMBER, at.host(), at.port(), at.port() + 1, key.publicKey());
        Ed25519Key program = Ed25519Key.ofSeed(cluster.clientSeed());
        TreeMap<Bytes, String> names = new TreeMap<>();
        // A release without that revision would show this name to state machines.
        if (first.revision() >= Revisions.ENDED_KEYS) {
            names.put(program.publicKey(), ClusterFile.nameOfKeyOf(SingleMemberFile.MEMBER));
        }
        ClusterFile withPorts = first.withNodes(List.of(self)).withNames(names);
        // The limits stay, because the logs were executed under them.
        long heap = new HeapDemand(first.settings(), first.groups().size()).heap();
        Map<String, String> own = heap > ConfigKeys.bytes(Settings.NONE, "jvm.heap")
                ? Map.of("jvm.heap", (heap >> 20) + "MiB")
                : Map.of();
        new NewHome(home, withPorts)
                .secret(NodeFile.KEY_FILE, key.pem())
                .secret(ClientFile.NAME, new ClientFile(program, false).write())
                .secret(ClientFile.ADMIN, new ClientFile(Ed25519Key.ofSeed(cluster.adminSeed()), true).write())
                .nodeFile(new NodeFile(SingleMemberFile.MEMBER, Settings.of(own)).write())
                .write();
    }

    private static void requireInForce(Path home, Map<String, String> agreed) {
        ClusterFile file = ClusterFile.read(home.resolve(ClusterFile.NAME));
        Configuration newest = EpochFiles.history(home, file).configuration();
        Settings present = Settings.of(ConfigKeys.inForce(newest == null ? file.settings() : newest.settings()));
        agreed.forEach((name, value) -> {
            if (!ConfigKeys.same(name, value, present.values().get(name))) {
                throw new ConfigRefused(
                        ErrorCode.WRONG_CONFIGURATION,
                        "the program sets " + name + " = '" + value + "', but the cluster has '"
                                + ConfigKeys.text(present, name) + "'",
                        "no such call of set; `concordat config set` changes what all members agree on");
            }
        });
    }
}
