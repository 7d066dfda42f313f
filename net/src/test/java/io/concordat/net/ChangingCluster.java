package io.concordat.net;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier;
import io.concordat.net.internal.keys.Ed25519Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Bound transports that a test starts, and the certificates that an engine would make for them. */
public final class ChangingCluster implements AutoCloseable {
    private static final Verifier VERIFIER = new Verifier.CachingVerifier(new Verifier.Ed25519Verifier());

    public final TestCluster first;
    private final Map<Integer, Member> members = new TreeMap<>();
    private final Map<Bytes, Ed25519Key> keys = new HashMap<>();
    private final List<EpochHistory> histories = new ArrayList<>();
    private Configuration configuration;

    /** A transport that follows whatever a handshake brings, as a node does. */
    public static final class Member {
        public final NettyTransport transport;
        final Recorder reports;
        private volatile EpochHistory known;

        private Member(NettyTransport transport, int node, EpochHistory known) {
            this.transport = transport;
            this.reports = new Recorder(node);
            this.known = known;
        }

        public Member start(EpochHistory history) {
            follow(history);
            transport.onEpochs(this::learn);
            transport.start(reports, reports);
            return this;
        }

        synchronized void follow(EpochHistory history) {
            known = history;
            transport.follow(history, Limits.DEFAULTS);
        }

        Member settled(long epoch) {
            transport.settled(epoch);
            return this;
        }

        long epoch() {
            return known.configuration() == null ? 0 : known.epoch();
        }

        private synchronized void learn(EpochUpdate update) {
            known = extend(known, update);
            if (known.configuration() != null) {
                follow(known);
            }
        }
    }

    public ChangingCluster(boolean tls, String protocol, int nodes) {
        first = new TestCluster(tls, nodes);
        Map<Integer, NettyTransport> bound = new TreeMap<>();
        // The highest first, so that each knows the addresses that it dials.
        for (int node = nodes; node >= 1; node--) {
            bound.put(node, first.bound(first.config(node)));
        }
        List<ClusterMember> voters = new ArrayList<>();
        first.keys.forEach((node, key) -> voters.add(entry(node, key, Objects.requireNonNull(bound.get(node)))));
        configuration = Configuration.first(
                new Roster(protocol, voters),
                List.of(
                        new EnrolledClient("", first.client.publicKey(), false),
                        new EnrolledClient("", first.admin.publicKey(), true)),
                List.of(),
                new Settings(new TreeMap<>()),
                2);
        histories.add(new EpochHistory(TestCluster.CLUSTER, configuration.roster()));
        bound.forEach((node, transport) -> members.put(node, new Member(transport, node, at(0))));
    }

    private ClusterMember entry(int node, Ed25519Key key, NettyTransport transport) {
        keys.put(key.publicKey(), key);
        return new ClusterMember(
                node,
                key.publicKey(),
                true,
                transport.peerAddress().getHostString(),
                transport.peerAddress().getPort(),
                transport.clientAddress().getPort(),
                "");
    }

    public Member node(int node) {
        return Objects.requireNonNull(members.get(node));
    }

    public EpochHistory at(int epoch) {
        return histories.get(epoch);
    }

    public EpochHistory newest() {
        return at(histories.size() - 1);
    }

    /** Binds a new transport with a new key for {@code node}, which may have had another. No epoch lists it yet. */
    ClusterMember machine(int node) {
        return machine(node, TestCluster.unknownKey());
    }

    ClusterMember machine(int node, Ed25519Key key) {
        NettyTransport transport = first.bound(new NettyTransport.Config(
                node,
                TestCluster.CLUSTER,
                new TreeMap<>(Map.of("protocol", "another")),
                TestCluster.loopback(0),
                TestCluster.loopback(0),
                new TreeMap<>(),
                first.security(key),
                Limits.DEFAULTS,
                1));
        members.put(node, new Member(transport, node, at(0)));
        return entry(node, key, transport);
    }

    EpochHistory rotate(int node) {
        Ed25519Key key = TestCluster.unknownKey();
        keys.put(key.publicKey(), key);
        node(node).transport.identity(key);
        return change(
                next -> next.withMember(next.roster().member(node).orElseThrow().withKey(key.publicKey())));
    }

    /** Certifies the next epoch; no transport follows it yet. */
    public EpochHistory change(UnaryOperator<Configuration> change) {
        EpochHistory before = newest();
        configuration = change.apply(configuration.next());
        Handover handover = new Handover(
                before.context(before.epoch()),
                10 * configuration.epoch(),
                Hash.of(Bytes.EMPTY),
                0,
                configuration.roster(),
                configuration.digest(),
                new TreeMap<>(),
                before.epoch() + 1);
        SortedMap<Integer, Bytes> signatures = new TreeMap<>();
        for (ClusterMember voter : before.roster().voters()) {
            Bytes seed = Objects.requireNonNull(keys.get(voter.key())).seed();
            signatures.put(voter.node(), new Ed25519Signer(seed).sign(handover.signedBytes()));
        }
        histories.add(
                extend(before, new EpochUpdate(List.of(new HandoverCertificate(handover, signatures)), configuration)));
        return newest();
    }

    private static EpochHistory extend(EpochHistory history, EpochUpdate update) {
        try {
            return history.extend(EpochUpdate.decode(new ByteReader(update.encode())), VERIFIER);
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    /** A client of this release, with the files of epoch 0. */
    NettyDialer client(Ed25519Key key, boolean admin) {
        NettyDialer dialer = first.dialer(key, admin);
        dialer.follow(at(0));
        return dialer;
    }

    @Override
    public void close() throws Exception {
        first.close();
    }
}
