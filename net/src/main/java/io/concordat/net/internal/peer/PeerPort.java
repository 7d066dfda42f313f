package io.concordat.net.internal.peer;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.internal.FaultModel;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.handshake.Announcements;
import io.concordat.net.internal.handshake.Connector;
import io.concordat.net.internal.handshake.ServerHandshake;
import io.concordat.net.internal.handshake.ServerHandshake.PortRole;
import io.concordat.net.internal.peer.PeerLink.PeerDialler;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Enrolment;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Transport.PeerReceiver;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The port for nodes, and a link to every admitted one. A client's key never gets past it, whatever role its hello
 * claims. Thread-safe.
 */
public final class PeerPort implements PortRole {
    private final Connector connector;
    private final Endpoint endpoint;
    private final PeerReceiver receiver;
    private final Announcements announcements;
    private final Map<Integer, PeerLink> links = new ConcurrentHashMap<>();

    public PeerPort(Connector connector, PeerReceiver receiver, Announcements announcements) {
        this.announcements = announcements;
        this.connector = connector;
        this.endpoint = connector.endpoint();
        this.receiver = receiver;
    }

    public @Nullable PeerLink link(int node) {
        return links.get(node);
    }

    public Collection<PeerLink> links() {
        return links.values();
    }

    /** Opens links to the nodes that are admitted now, and ends the others. The receiver is called on I/O threads. */
    public synchronized void review() {
        Enrolment enrolment = endpoint.enrolment();
        int self = endpoint.self();
        boolean gone = enrolment.removed(self) && !enrolment.nodes().contains(self);
        Set<Integer> admitted = gone ? Set.of() : enrolment.nodes();
        for (PeerLink link : List.copyOf(links.values())) {
            if (admitted.contains(link.node())) {
                connector.loops().next().execute(link::review);
            } else {
                links.remove(link.node());
                connector.loops().next().execute(link::close);
            }
        }
        for (int node : admitted) {
            if (node != self && !links.containsKey(node)) {
                PeerDialler dialler = node > self ? new PeerDialler(connector, node) : null;
                PeerLink link = new PeerLink(endpoint, node, receiver, dialler);
                links.put(node, link);
                link.start();
            }
        }
    }

    public void close() {
        links.values().forEach(PeerLink::close);
    }

    @Override
    public boolean forNodes() {
        return true;
    }

    @Override
    public boolean enrolled(Bytes key) {
        return endpoint.enrolment().node(key);
    }

    @Override
    public @Nullable RejectReason admit(ChannelHandlerContext ctx, ServerHandshake handshake, Hello theirs, Bytes key) {
        if (theirs.role() != ConnectionRole.PEER) {
            return new RejectReason(ErrorCode.WRONG_IDENTITY, "this port is for nodes");
        }
        if (endpoint.tls() && !endpoint.enrolment().keys(theirs.node()).contains(key)) {
            return new RejectReason(ErrorCode.WRONG_IDENTITY, "this key is not node " + theirs.node() + "'s");
        }
        PeerLink link = links.get(theirs.node());
        if (link == null) {
            return new RejectReason(ErrorCode.WRONG_IDENTITY, "node " + theirs.node() + " is not a member");
        }
        Announcements.addressOf(ctx.channel(), theirs)
                .ifPresent(address -> announcements.heard(theirs.node(), address));
        return link.accept(ctx, handshake, theirs);
    }

    /** A member visits while it has no link to this node, which is the one that dials. */
    @Override
    public void visited(Channel channel, Hello theirs, Bytes key) {
        Enrolment enrolment = endpoint.enrolment();
        PeerLink link = links.get(theirs.node());
        if (link == null || (endpoint.tls() && !enrolment.keys(theirs.node()).contains(key))) {
            return;
        }
        if (!link.acceptsVisit(channel, theirs)) {
            return;
        }
        Announcements.addressOf(channel, theirs).ifPresent(address -> {
            if (announcements.heard(theirs.node(), address)
                    && connector.addresses().hasName(theirs.node(), enrolment)) {
                link.movedTo(address);
            }
        });
        link.cameBack();
    }

    /** Tells each peer to which nodes this one is connected, if that has changed. Call it on one thread. */
    public void reportLinks() {
        Set<Integer> connected = links.values().stream()
                .filter(PeerLink::isConnected)
                .map(PeerLink::node)
                .collect(Collectors.toSet());
        links.values().forEach(link -> link.report(connected));
    }

    /**
     * Empty for a node that does not follow epochs. The peers notice the end of a member a moment apart, so their
     * reports of one that this node has just lost are left out.
     */
    public Optional<Mesh> mesh() {
        EpochHistory history = endpoint.enrolment().history();
        if (history == null) {
            return Optional.empty();
        }
        Set<Integer> voters =
                history.roster().voters().stream().map(ClusterMember::node).collect(Collectors.toSet());
        Map<Integer, Set<Integer>> reports = new HashMap<>();
        links.values().forEach(link -> link.reported(voters)
                .ifPresent(nodes -> reports.put(link.node(), new HashSet<>(nodes))));
        links.values().stream().filter(PeerLink::wasJustLost).forEach(lost -> reports.values()
                .forEach(nodes -> nodes.remove(lost.node())));
        return Optional.of(
                new Mesh(endpoint.self(), voters, FaultModel.of(history.roster().byzantine()), reports));
    }
}
