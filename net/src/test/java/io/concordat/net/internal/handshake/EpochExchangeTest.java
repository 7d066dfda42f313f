package io.concordat.net.internal.handshake;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.config.Limits;
import io.concordat.net.ChangingCluster;
import io.concordat.net.NettyTransport;
import io.concordat.net.TestCluster;
import io.concordat.net.internal.handshake.EpochHandshake.Outcome;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.CurrentEpoch;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.SettingValues;
import io.concordat.net.internal.trust.WireCounters;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a side with an unknown key gets, and what it can cause. */
@Timeout(60)
class EpochExchangeTest {
    @Test
    void onlyKeysOfMembersAndClientsGetCertificates() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            NettyTransport node = cluster.node(1).start(cluster.change(c -> c.withoutMember(2))).transport;
            for (InetSocketAddress port : List.of(node.peerAddress(), node.clientAddress())) {
                assertThat(visit(cluster, TestCluster.unknownKey(), port)).isEqualTo(new Outcome(1, 1, false, null));
                assertThat(visit(cluster, cluster.first.client, port).news()).isTrue();
                assertThat(visit(cluster, cluster.first.keys.get(2), port).news())
                        .isTrue();
            }
        }
    }

    @Test
    void forgedMalformedAndOversizedUpdatesChangeNothing() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 2)) {
            EpochUpdate genuine = cluster.change(same -> same).after(0);
            HandoverCertificate certificate = genuine.certificates().get(0);
            TreeMap<Integer, Bytes> forged = new TreeMap<>(certificate.signatures());
            forged.put(2, Bytes.wrap(new byte[64]));
            Endpoint endpoint = endpoint(cluster, cluster.first.client);
            List<EpochUpdate> reported = new ArrayList<>();
            EpochInbox inbox = new EpochInbox(endpoint, Runnable::run, history -> {});
            inbox.listen(reported::add);
            List<Bytes> bad = List.of(
                    new EpochUpdate(List.of(new HandoverCertificate(certificate.handover(), forged)), null).encode(),
                    new EpochUpdate(Collections.nCopies(EpochHistory.UPDATE_SIGNATURES, certificate), null).encode(),
                    genuine.encode().slice(0, 150));
            for (Bytes update : bad) {
                assertThat(inbox.offer(update)).isCompletedWithValue(false);
            }
            assertThat(reported).isEmpty();
            assertThat(endpoint.counters().malformed.sum()).isEqualTo(bad.size());

            // A sender that withholds the configuration does not keep another from bringing it.
            assertThat(inbox.offer(new EpochUpdate(genuine.certificates(), null).encode()))
                    .isCompletedWithValue(true);
            assertThat(inbox.offer(cluster.newest().after(1).encode())).isCompletedWithValue(true);
            assertThat(reported).last().isEqualTo(genuine);
            assertThat(inbox.offer(genuine.encode())).isCompletedWithValue(false);
        }
    }

    @Test
    void updatesThatWaitForTheirCheckAreBounded() throws Exception {
        try (ChangingCluster cluster = new ChangingCluster(true, "raft", 1)) {
            List<Runnable> queued = new ArrayList<>();
            EpochInbox inbox = new EpochInbox(endpoint(cluster, cluster.first.client), queued::add, history -> {});
            Bytes update = cluster.change(same -> same).after(0).encode();
            for (int i = 0; i < 8; i++) {
                assertThat(inbox.offer(update)).isNotDone();
            }
            assertThat(inbox.offer(update)).isCompletedWithValue(false);
            assertThat(queued).hasSize(8);
        }
    }

    private static Endpoint endpoint(ChangingCluster cluster, Ed25519Key key) {
        CurrentEpoch current = new CurrentEpoch(0, Set.of(), cluster.first.security(key), Limits.DEFAULTS);
        current.follow(cluster.at(0), Limits.DEFAULTS);
        return new Endpoint(
                0, TestCluster.CLUSTER, TestCluster.AGREED, current, new WireCounters(), SettingValues.AS_TEXT);
    }

    private static Outcome visit(ChangingCluster cluster, Ed25519Key key, InetSocketAddress port) throws Exception {
        Endpoint endpoint = endpoint(cluster, key);
        try (IoLoops loops = new IoLoops("visitor", 1)) {
            Connector connector = new Connector(
                    endpoint,
                    loops,
                    new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE),
                    new NodeAddresses(Map.of(1, port), ClusterMember::peerPort, node -> Optional.empty()),
                    () -> Bytes.EMPTY);
            return new EpochHandshake(endpoint, new EpochInbox(endpoint, Runnable::run, history -> {}))
                    .visit(connector, 1)
                    .get();
        }
    }
}
