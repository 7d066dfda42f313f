package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.trust.Hello;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Where members have said that they listen. A pod keeps its name and has a new address after each restart, while the
 * JDK and the name service still cache the old one. An announcement only says where to dial; the handshake proves who
 * answers. Thread-safe.
 */
public final class Announcements implements AutoCloseable {
    /** After so long, the caches of the name have expired. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(90);

    /** Behind NAT an announced address may be wrong, so it goes ahead of the name only for so long. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The announcements of the nodes in this JVM. Its clients have the same outdated cache. */
    private static final Set<Announcements> OPEN = ConcurrentHashMap.newKeySet();

    private final Bytes cluster;
    private final Map<Integer, Announced> byNode = new ConcurrentHashMap<>();

    /** Times are those of {@link System#nanoTime}. */
    public record Announced(InetAddress address, long first, long last) {
        boolean isFresh() {
            return System.nanoTime() - first < FRESH_NANOS;
        }
    }

    public Announcements(Bytes cluster) {
        this.cluster = cluster;
    }

    /** What any node in this JVM has heard of a member of {@code cluster}. */
    public static Optional<Announced> inThisJvm(Bytes cluster, int node) {
        return OPEN.stream()
                .filter(each -> each.cluster.equals(cluster))
                .flatMap(each -> each.of(node).stream())
                .min(Comparator.comparingLong(announced -> System.nanoTime() - announced.last));
    }

    /** A member that names no address is assumed to listen where it dials from. */
    public static Optional<InetAddress> addressOf(Channel channel, Hello theirs) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            return Optional.empty();
        }
        InetAddress source = remote.getAddress();
        try {
            InetAddress address = theirs.address().isEmpty()
                    ? source
                    : InetAddress.getByAddress(theirs.address().toArray());
            // A member on another machine must not lead this node to its own, or to a service of its link.
            boolean unusable = address.isAnyLocalAddress()
                    || address.isLinkLocalAddress()
                    || address.isMulticastAddress()
                    || (address.isLoopbackAddress() && !source.isLoopbackAddress());
            return unusable ? Optional.empty() : Optional.of(address);
        } catch (UnknownHostException wrongLength) {
            return Optional.empty();
        }
    }

    /** Until {@link #close}, clients in this JVM use these announcements too. */
    public void share() {
        OPEN.add(this);
    }

    public Optional<Announced> of(int node) {
        return Optional.ofNullable(byNode.get(node)).filter(known -> System.nanoTime() - known.last < KEPT_NANOS);
    }

    /** Returns whether the address is new. */
    public synchronized boolean heard(int node, InetAddress address) {
        long now = System.nanoTime();
        Optional<Announced> same = of(node).filter(known -> known.address.equals(address));
        byNode.put(node, new Announced(address, same.map(Announced::first).orElse(now), now));
        return same.isEmpty();
    }

    @Override
    public void close() {
        OPEN.remove(this);
    }
}
