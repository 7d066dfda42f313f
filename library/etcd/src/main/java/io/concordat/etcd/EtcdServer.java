package io.concordat.etcd;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.api.ServiceFront;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.etcd.internal.RunningEndpoint;
import io.concordat.etcd.internal.calls.AppliedViews;
import io.concordat.etcd.internal.state.EtcdStore;
import io.concordat.etcd.internal.state.legacy.ThirdRevisionRules;
import io.concordat.text.internal.Logs;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A store for etcd's clients inside a program, as a group of one. A member of a cluster needs none of this: it serves
 * the endpoint when this module is on its class path and the cluster mounts the service {@code etcd}.
 *
 * <pre>{@code
 * try (EtcdServer etcd = EtcdServer.start(Path.of("store"), Map.of("etcd.listen", "127.0.0.1:2379"))) { ... }
 * }</pre>
 */
public final class EtcdServer implements AutoCloseable {
    private static final String GROUP = "etcd";
    private static final Set<String> OWN_SETTINGS = Set.of(
            "etcd.listen",
            "etcd.certificate",
            "etcd.key",
            "etcd.client-ca",
            "etcd.plain",
            "etcd.any-client",
            "etcd.rescue-password",
            "etcd.progress-interval",
            "etcd.advertise",
            "etcd.quota",
            "etcd.retention",
            "etcd.retention-revisions");

    private final Node node;
    private final RunningEndpoint endpoint;

    private EtcdServer(Node node, RunningEndpoint endpoint) {
        this.node = node;
        this.endpoint = endpoint;
    }

    /**
     * Starts the store and its port.
     *
     * @param directory holds the data; null to keep it in memory only
     * @param settings as {@code concordat config docs} names them. By default it listens on a free port of loopback
     * @throws StartRefused as {@link NodeBuilder#start}, and if the port cannot be opened
     */
    public static EtcdServer start(@Nullable Path directory, Map<String, String> settings) throws StartRefused {
        AppliedViews views = new AppliedViews();
        NodeBuilder builder = (directory == null ? Concordat.inMemory() : Concordat.node(directory))
                .raft("etcd=127.0.0.1:0")
                .host(GROUP, () -> new EtcdStore(ThirdRevisionRules::orPresent).publishTo(views::publish));
        NavigableMap<String, String> all = new TreeMap<>(settings);
        fitQuota(all, directory);
        for (Map.Entry<String, String> setting : all.entrySet()) {
            if (!OWN_SETTINGS.contains(setting.getKey())) {
                builder.set(setting.getKey(), setting.getValue());
            }
        }
        all.putIfAbsent("etcd.listen", "127.0.0.1:0");
        Node node = builder.start();
        try {
            Alone context = new Alone(
                    node,
                    Settings.of(CommandLimits.expanded(all, Settings.NONE)),
                    directory == null ? Path.of("") : directory);
            return new EtcdServer(node, RunningEndpoint.start(context, views, false));
        } catch (StartRefused | RuntimeException | Error e) {
            node.close();
            throw e;
        }
    }

    /**
     * The limits of a directory follow the settings of each start. Raising them would change a store that exists, so
     * only one in memory gets that.
     */
    private static void fitQuota(NavigableMap<String, String> settings, @Nullable Path directory) throws StartRefused {
        if (!settings.containsKey(EtcdQuota.KEY)) {
            return;
        }
        EtcdQuota quota;
        try {
            if (directory == null) {
                EtcdQuota.of(Settings.of(settings), GROUP).neededLimits().forEach(settings::putIfAbsent);
            }
            quota = EtcdQuota.of(Settings.of(settings), GROUP);
        } catch (IllegalArgumentException e) {
            throw new StartRefused(ErrorCode.USAGE, String.valueOf(e.getMessage()), e);
        }
        String shortfall = quota.shortfall();
        if (shortfall == null) {
            return;
        }
        String[] content = directory == null ? null : directory.toFile().list((in, name) -> !name.equals("lost+found"));
        if (content == null || content.length == 0) {
            throw new StartRefused(ErrorCode.USAGE, shortfall + "; expected: " + quota.remedy(), null);
        }
        Logs.of(EtcdServer.class).warn("{}. Set {}.", shortfall, quota.remedy());
    }

    public int port() {
        return endpoint.port();
    }

    public Node node() {
        return node;
    }

    /** Closes the port, then the node. */
    @Override
    public void close() {
        endpoint.close();
        node.close();
    }

    private record Alone(Node node, Settings settings, Path directory) implements ServiceFront.Context {
        /** A host without a port in {@code etcd.listen} then gets etcd's usual one, 2379. */
        private static final int BASE_PORT = 2376;

        @Override
        public String group() {
            return GROUP;
        }

        @Override
        public Bytes cluster() {
            return Bytes.utf8("concordat/alone/");
        }

        @Override
        public String protocol() {
            return "raft";
        }

        @Override
        public SortedMap<Integer, InetSocketAddress> members() {
            return new TreeMap<>(Map.of(node.id(), InetSocketAddress.createUnresolved("127.0.0.1", BASE_PORT)));
        }

        @Override
        public Limits limits() {
            Limits usual = Limits.DEFAULTS;
            return usual.with(Map.of(
                    "bundleBytes", bytes("limits.bundle-bytes", usual.bundleBytes()),
                    "receivingBytes", bytes("limits.receiving-bytes", usual.receivingBytes()),
                    "outboundBytes", bytes("limits.outbound-bytes", usual.outboundBytes())));
        }

        private int bytes(String key, int usual) {
            return (int) settings.bytes(key, Integer.toString(usual));
        }
    }
}
