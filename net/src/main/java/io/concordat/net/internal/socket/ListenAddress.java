package io.concordat.net.internal.socket;

import io.concordat.error.internal.Causes;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/** Chooses the address on which a port is opened, and explains why it cannot be opened. */
public final class ListenAddress {
    private static final String OTHER_ADDRESS =
            ". Correct the host with `concordat member move`, or without a quorum in addresses.toml beside"
                    + " cluster.toml. If the others do reach this node there, set listen = \"0.0.0.0\" in node.toml";

    private ListenAddress() {}

    /** The first address of a name that belongs to this host. Blocks for the lookup. */
    public static InetSocketAddress resolve(InetSocketAddress wanted, HostNames.Lookup lookup) {
        if (!wanted.isUnresolved()) {
            return wanted;
        }
        try {
            InetAddress[] all = lookup.addresses(wanted.getHostString());
            InetAddress own =
                    Stream.of(all).filter(ListenAddress::isLocal).findFirst().orElse(all[0]);
            return new InetSocketAddress(own, wanted.getPort());
        } catch (UnknownHostException e) {
            throw refused(wanted, HostNames.unresolved(wanted.getHostString(), e.getMessage()) + OTHER_ADDRESS, e);
        }
    }

    public static UncheckedIOException notBound(InetSocketAddress address, Throwable cause) {
        String reported = Causes.plain(cause);
        String advice = isLocal(address.getAddress())
                ? ". Stop the process that has this port, or choose another port with `concordat member move` or in"
                        + " addresses.toml beside cluster.toml"
                : "; this host does not have the address "
                        + address.getAddress().getHostAddress() + OTHER_ADDRESS;
        return refused(address, reported + advice, cause);
    }

    private static UncheckedIOException refused(InetSocketAddress address, String why, Throwable cause) {
        String message = "cannot listen on " + HostNames.shown(address) + ": " + why;
        BindException failure = new BindException(message);
        failure.initCause(cause);
        return new UncheckedIOException(message, failure);
    }

    private static boolean isLocal(InetAddress address) {
        try {
            // Linux answers on all of 127/8, but lists one address. It has ::1 only while IPv6 is switched on.
            return address.isAnyLocalAddress()
                    || (address instanceof Inet4Address && address.isLoopbackAddress())
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /** A socket that was bound to 0.0.0.0 may report the IPv6 address of all interfaces. */
    public static boolean same(InetSocketAddress bound, InetSocketAddress wanted) {
        return bound.equals(wanted)
                || (bound.getPort() == wanted.getPort()
                        && bound.getAddress().isAnyLocalAddress()
                        && wanted.getAddress().isAnyLocalAddress());
    }
}
