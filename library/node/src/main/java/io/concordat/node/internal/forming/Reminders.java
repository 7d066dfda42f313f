package io.concordat.node.internal.forming;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.files.HostAddress;
import io.concordat.net.GuestTransport;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.node.internal.member.NetworkEpochs;
import io.concordat.remote.internal.forming.FormingAnswer;
import io.concordat.remote.internal.forming.Peer;
import io.concordat.remote.internal.forming.PeerLookup;
import io.concordat.remote.internal.forming.Question;
import io.concordat.runtime.internal.OwnedThreads;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link Reminder} to each member that is not connected to this node and has lost the cluster. An empty founder
 * has only its list of peers, which lacks the members that joined later, so these must come to it.
 */
final class Reminders implements AutoCloseable {
    /** Several fit into the time for which a founder listens. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final NetworkEpochs epochs;
    private final ClusterSecret secret;
    private final FormingProgress progress = new FormingProgress("");
    private final OwnedThreads threads = new OwnedThreads();

    // Confined to the thread.
    private final Map<Integer, CompletableFuture<?>> underWay = new HashMap<>();
    private @Nullable GuestTransport transport;

    Reminders(NetworkEpochs epochs, ClusterSecret secret) {
        this.epochs = epochs;
        this.secret = secret;
    }

    void start() {
        threads.create("concordat-reminding", this::run).start();
    }

    private void run() {
        try {
            for (progress.pause(PAUSE); !progress.isStopped(); progress.pause(PAUSE)) {
                underWay.values().removeIf(CompletableFuture::isDone);
                EpochHistory history = epochs.known();
                history.roster().member(epochs.self().node()).ifPresent(self -> remindAll(self, history));
            }
        } finally {
            if (transport != null) {
                transport.close();
            }
        }
    }

    private void remindAll(ClusterMember self, EpochHistory history) {
        int voters = history.roster().voters().size();
        boolean quorum = epochs.transport.connectedVoters() > voters / 2;
        for (ClusterMember member : thoseWhoCouldForm(history)) {
            if (member.node() != self.node()
                    && !member.name().isEmpty()
                    && !epochs.transport.isConnected(member.node())
                    && !underWay.containsKey(member.node())) {
                Reminder reminder = new Reminder(history.cluster(), peer(self, history), member.name(), quorum);
                underWay.put(member.node(), remind(peer(member, history), reminder));
            }
        }
    }

    /** Founders that were all removed may return under their names, and no member would be on their list of peers. */
    private static List<ClusterMember> thoseWhoCouldForm(EpochHistory history) {
        List<ClusterMember> members = history.roster().members();
        List<ClusterMember> founders = history.roster(0).members();
        Set<String> names = members.stream().map(ClusterMember::name).collect(Collectors.toSet());
        return founders.stream().anyMatch(founder -> names.contains(founder.name()))
                ? members
                : Stream.concat(members.stream(), founders.stream()).toList();
    }

    private Peer peer(ClusterMember member, EpochHistory history) {
        ClusterMember at = epochs.directory.epochs().located(member, history);
        return new Peer(member.name(), new HostAddress(at.host(), at.peerPort()));
    }

    /** Asks first, because the member may only be starting. */
    private CompletableFuture<?> remind(Peer peer, Reminder reminder) {
        GuestTransport guest = transport();
        return PeerLookup.ask(guest, peer, new Question("", peer.name(), false))
                .thenCompose(answer -> mayLackCluster(answer, reminder.cluster())
                        ? guest.ask(
                                InetSocketAddress.createUnresolved(
                                        peer.address().host(), peer.address().port()),
                                reminder.encode())
                        : CompletableFuture.completedFuture(Bytes.EMPTY));
    }

    private static boolean mayLackCluster(FormingAnswer answer, Bytes cluster) {
        if (answer instanceof FormingAnswer.Formed formed) {
            return !formed.first().id().equals(cluster);
        }
        return !(answer instanceof FormingAnswer.None none) || none.waitsForCluster();
    }

    private GuestTransport transport() {
        if (transport == null) {
            transport = new GuestTransport(
                    secret, Ed25519Key.generate(new SecureRandom()), epochs.transport.certificates());
        }
        return transport;
    }

    @Override
    public void close() {
        progress.stop();
        threads.awaitEnd(Duration.ofSeconds(10));
    }
}
