package io.concordat.net.internal.handshake;

import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Invitation;
import io.concordat.change.internal.Succession;
import io.concordat.net.internal.handshake.Announcements.Announced;
import io.concordat.net.internal.socket.HostNames;
import io.concordat.net.internal.trust.Enrolment;
import io.concordat.net.internal.trust.Enrolment.LastListing;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;

/**
 * Where to dial one kind of port. A local address replaces the agreed one, because a cluster that has moved has no
 * quorum for a change. Thread-safe.
 */
public final class NodeAddresses {
    private final Map<Integer, InetSocketAddress> ofFile;
    private final ToIntFunction<ClusterMember> port;
    private final IntFunction<Optional<Announced>> announced;
    private final Map<Integer, InetSocketAddress> located = new ConcurrentHashMap<>();
    private final Map<Integer, InetSocketAddress> reached = new ConcurrentHashMap<>();

    /** {@code ofFile}: the addresses of epoch 0. Port 0 means that an address is not known. */
    public NodeAddresses(
            Map<Integer, InetSocketAddress> ofFile,
            ToIntFunction<ClusterMember> port,
            IntFunction<Optional<Announced>> announced) {
        this.ofFile = Map.copyOf(ofFile);
        this.port = port;
        this.announced = announced;
    }

    public void locate(int node, InetSocketAddress address) {
        if (address.getPort() != 0) {
            located.put(node, address);
        }
    }

    /** The next attempt begins with this address, if the node still has it. */
    void reached(int node, InetSocketAddress address) {
        reached.put(node, address);
    }

    /** In the order in which to try them; empty if none is known. */
    List<InetSocketAddress> of(int node, Enrolment enrolment) {
        List<InetSocketAddress> all = new ArrayList<>(configured(node, enrolment));
        // Only a name can be outdated. A configured address is changed by the operator alone.
        InetSocketAddress named =
                all.stream().filter(NodeAddresses::isName).findFirst().orElse(null);
        Announced heard = named == null ? null : announced.apply(node).orElse(null);
        if (named != null && heard != null) {
            InetSocketAddress at =
                    InetSocketAddress.createUnresolved(heard.address().getHostAddress(), named.getPort());
            all.add(heard.isFresh() || at.equals(reached.get(node)) ? 0 : all.size(), at);
        }
        return all;
    }

    public boolean hasName(int node, Enrolment enrolment) {
        return configured(node, enrolment).stream().anyMatch(NodeAddresses::isName);
    }

    private static boolean isName(InetSocketAddress address) {
        return !HostNames.isLiteral(address.getHostString());
    }

    private List<InetSocketAddress> configured(int node, Enrolment enrolment) {
        InetSocketAddress local = located.get(node);
        if (local != null) {
            return List.of(local);
        }
        List<InetSocketAddress> candidates = new ArrayList<>();
        EpochHistory history = enrolment.history();
        LastListing listing = enrolment.listing(node);
        if (history == null || listing == null) {
            Optional.ofNullable(ofFile.get(node)).ifPresent(candidates::add);
        } else {
            InetSocketAddress agreed = address(Succession.atHome(listing.member(), history));
            candidates.add(agreed);
            // Each cluster.toml may have its own address for a node. Only one that the node was moved from is void.
            InetSocketAddress own = ofFile.get(node);
            if (own != null && !wasAgreed(own, node, history) && !same(own, agreed)) {
                candidates.add(own);
            }
            candidates.removeIf(address -> history.roster().members().stream()
                    .anyMatch(other ->
                            other.node() != node && same(address(other), address) && hasJoined(other, history)));
        }
        return candidates.stream()
                .filter(address -> address.getPort() != 0)
                .sorted(Comparator.comparing(address -> !address.equals(reached.get(node))))
                .toList();
    }

    /** Until a successor has joined, its predecessor may return at their address. */
    private static boolean hasJoined(ClusterMember member, EpochHistory history) {
        Configuration newest = history.configuration();
        return newest == null || !Invitation.isOpen(newest, member.node());
    }

    private boolean wasAgreed(InetSocketAddress address, int node, EpochHistory history) {
        return LongStream.rangeClosed(1, history.epoch()).anyMatch(epoch -> history.roster(epoch)
                .member(node)
                .filter(then -> same(address(then), address))
                .isPresent());
    }

    private InetSocketAddress address(ClusterMember member) {
        return InetSocketAddress.createUnresolved(member.host(), port.applyAsInt(member));
    }

    private static boolean same(InetSocketAddress one, InetSocketAddress other) {
        return one.getPort() == other.getPort() && one.getHostString().equals(other.getHostString());
    }
}
