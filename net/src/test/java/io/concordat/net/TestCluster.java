package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.socket.HostNames;
import io.concordat.net.internal.socket.SocketKind;
import io.concordat.net.internal.trust.Security;
import io.concordat.net.internal.trust.Security.PinnedTrust;
import io.concordat.net.internal.trust.SettingValues;
import io.concordat.transport.Frame;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Keys, addresses and configuration of a small cluster whose ports are chosen by the kernel. Closes what it made. */
public final class TestCluster implements AutoCloseable {
    public static final Bytes CLUSTER = Bytes.utf8("sixteen bytes id");
    public static final SortedMap<String, String> AGREED = new TreeMap<>(Map.of("limits.sessions", "7000"));
    private static final SecureRandom RANDOM = new SecureRandom();

    final boolean tls;
    public final SortedMap<Integer, Ed25519Key> keys = new TreeMap<>();
    public final Ed25519Key client = Ed25519Key.generate(RANDOM);
    final Ed25519Key admin = Ed25519Key.generate(RANDOM);
    final SortedMap<Integer, InetSocketAddress> clientAddresses = new TreeMap<>();
    private final SortedMap<Integer, InetSocketAddress> peerAddresses = new TreeMap<>();
    private final List<AutoCloseable> open = new ArrayList<>();

    public TestCluster(boolean tls, int nodes) {
        this.tls = tls;
        for (int node = 1; node <= nodes; node++) {
            keys.put(node, Ed25519Key.generate(RANDOM));
            peerAddresses.put(node, loopback(0));
        }
    }

    public static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /** Linux answers on all of 127/8; other systems have ::1 as their only second loopback address. */
    public static InetAddress secondLoopback() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.2"))) {
            return probe.getInetAddress();
        } catch (BindException e) {
            return InetAddress.getAllByName("::1")[0];
        }
    }

    public static Ed25519Key unknownKey() {
        return Ed25519Key.generate(RANDOM);
    }

    static Frame peerFrame(String payload) {
        return Frame.of(Frame.Kind.PEER, 1, Bytes.utf8("header"), Bytes.utf8(payload));
    }

    public InetSocketAddress peerAddress(int node) {
        return peerAddresses.get(node);
    }

    /** For what no report announces. */
    public static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + Recorder.TIMEOUT_SECONDS * 1_000_000_000L;
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("what was awaited did not come");
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    PinnedTrust trust() {
        SortedMap<Integer, Bytes> members = new TreeMap<>();
        keys.forEach((node, key) -> members.put(node, key.publicKey()));
        return new PinnedTrust(members, Set.of(client.publicKey()), Set.of(admin.publicKey()));
    }

    public Security security(Ed25519Key key) {
        return tls ? Security.tls(key, trust(), null) : Security.insecure(key.publicKey());
    }

    public NettyTransport.Config config(int node) {
        return config(node, loopback(0));
    }

    public NettyTransport.Config config(int node, InetSocketAddress peerListen) {
        return new NettyTransport.Config(
                node,
                CLUSTER,
                AGREED,
                peerListen,
                loopback(0),
                peerAddresses,
                security(keys.get(node)),
                Limits.DEFAULTS,
                1);
    }

    /** A bound transport; the other nodes of this cluster made later will know its address. */
    public NettyTransport bound(NettyTransport.Config config) {
        return bound(config, SocketKind.best(), InetAddress::getAllByName);
    }

    public NettyTransport bound(NettyTransport.Config config, SocketKind sockets, HostNames.Lookup lookup) {
        NettyTransport transport = new NettyTransport(config, SettingValues.AS_TEXT, sockets, lookup);
        open.add(transport);
        transport.bind();
        peerAddresses.put(config.self(), transport.peerAddress());
        clientAddresses.put(config.self(), transport.clientAddress());
        return transport;
    }

    /** Starts node 2, then node 1, which dials it. */
    List<NettyTransport> startPair(Recorder one, Recorder two) {
        NettyTransport second = bound(config(2));
        second.start(two, two);
        NettyTransport first = bound(config(1));
        first.start(one, one);
        return List.of(first, second);
    }

    TcpProxy proxy(InetSocketAddress target) throws IOException {
        TcpProxy proxy = new TcpProxy(target);
        open.add(proxy);
        return proxy;
    }

    NettyDialer dialer(Ed25519Key key, boolean asAdmin) {
        NettyDialer dialer = new NettyDialer(
                new NettyDialer.Config(
                        CLUSTER, new TreeMap<>(), asAdmin, clientAddresses, security(key), Limits.DEFAULTS, 1),
                SettingValues.AS_TEXT);
        open.add(dialer);
        return dialer;
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }
}
