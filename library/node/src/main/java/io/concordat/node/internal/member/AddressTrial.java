package io.concordat.node.internal.member;

import io.concordat.change.ClusterMember;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.error.internal.Causes;
import io.concordat.files.AddressOverrides;
import io.concordat.files.HostAddress;
import io.concordat.node.internal.directory.NodeDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A node tries its new address before it signs a move. If it cannot follow at once, it is as good as down after the
 * move, and so it does not count for the quorum that the change needs. The other voters can then undo a wrong move.
 *
 * @param now the node at the address on which it listens
 * @param own the keys of its {@code node.toml}
 */
public record AddressTrial(ClusterMember now, Settings own) {
    /** Blocks for the lookup of names. Refuses with NO_QUORUM if the move may go ahead without this node. */
    void require(ClusterMember moved) throws StartRefused {
        if (now.equals(now.at(moved.host(), moved.peerPort(), moved.clientPort()))) {
            return;
        }
        InetAddress target = reachable(moved);
        // The ports that the node has now are not opened again, unless it listens on another interface.
        boolean sameInterface = own.values().containsKey("listen")
                || addresses(now.host()).stream().anyMatch(each -> each.isAnyLocalAddress() || each.equals(target));
        if (sameInterface && now.peerPort() == moved.peerPort() && now.clientPort() == moved.clientPort()) {
            return;
        }
        InetAddress bound = addresses(own.text("listen", moved.host())).stream()
                .filter(AddressTrial::isLocal)
                .findFirst()
                .orElse(target);
        boolean newHttpPort = own.flag("http.enabled", false) && now.peerPort() != moved.peerPort();
        for (int port : IntStream.of(moved.peerPort(), moved.clientPort(), NodeDirectory.httpPort(moved.peerPort()))
                .limit(newHttpPort ? 3 : 2)
                .toArray()) {
            try {
                open(bound, port);
            } catch (IOException | IllegalArgumentException e) {
                throw new StartRefused(
                        ErrorCode.USAGE,
                        "it cannot listen on " + new HostAddress(moved.host(), port) + ": " + Causes.plain(e),
                        e);
            }
        }
    }

    public boolean passes(ClusterMember moved) {
        try {
            require(moved);
            return true;
        } catch (StartRefused e) {
            return false;
        }
    }

    /** The address of this machine at which the others will find the node. */
    private InetAddress reachable(ClusterMember moved) throws StartRefused {
        List<InetAddress> all = addresses(moved.host());
        if (moved.host().equals(now.host()) && !all.isEmpty()) {
            return all.get(0);
        }
        InetAddress local = all.stream()
                .filter(AddressTrial::isLocal)
                .findFirst()
                .orElseThrow(() -> absent(moved, all.isEmpty() ? "does not resolve" : "is another machine"));
        List<InetAddress> before = addresses(now.host());
        if (isInward(local) && !before.isEmpty() && before.stream().noneMatch(AddressTrial::isInward)) {
            throw absent(moved, "is a local address, at which other machines cannot reach this node");
        }
        return local;
    }

    private static StartRefused absent(ClusterMember moved, String why) {
        return new StartRefused(
                ErrorCode.NO_QUORUM,
                Advice.with(
                        "it would be unreachable: " + moved.host() + " " + why,
                        "Start the other voters. Or, if the address is right, first start the node there, with"
                                + " that address in " + AddressOverrides.NAME + " of all nodes and of this client."));
    }

    private static List<InetAddress> addresses(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host)).toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private static boolean isInward(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    private static boolean isLocal(InetAddress address) {
        try {
            open(address, 0);
            return !address.isMulticastAddress();
        } catch (IOException e) {
            return false;
        }
    }

    /** Synchronized, or two trials could find each other's sockets. */
    private static synchronized void open(InetAddress address, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address, port));
        }
    }
}
