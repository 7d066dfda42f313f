package io.concordat.engine.internal.replica;

import io.concordat.change.internal.settings.Rotation;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.handover.Learner;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.order.peers.EnrolledKeys;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.engine.internal.order.peers.PeerTraffic;
import io.concordat.protocol.EpochTerms;
import io.concordat.protocol.PeerAccounts;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.protocol.SnapshotMark;
import io.concordat.transport.internal.Envelope;
import java.util.List;

/** Tells the protocol of a replica where it starts, and with which keys its messages are checked. */
final class ProtocolWiring {
    private ProtocolWiring() {}

    /** A member without a vote runs a {@link Learner}. */
    static Protocol start(
            ReplicaEpoch epoch, NodeCrypto crypto, long incarnation, ReplicaStart start, PeerAccounts accounts) {
        ProtocolFactory factory = epoch.setup().protocol();
        ProtocolStart state = protocolStart(epoch, crypto, incarnation, start, accounts);
        return epoch.votes()
                ? factory.start(state)
                : new Learner(state, epoch.history(), factory.proofs(), crypto.verifier);
    }

    private static ProtocolStart protocolStart(
            ReplicaEpoch epoch, NodeCrypto crypto, long incarnation, ReplicaStart start, PeerAccounts accounts) {
        OpenedLog log = epoch.opened();
        SnapshotMark state = ReplicaStart.protocolSnapshot(start.log(), start.restored());
        long boundary = epoch.boundary().index();
        boolean first = epoch.history().epoch() == 0;
        Settings settings =
                Rotation.forGroup(epoch.setup().settings(), epoch.group().name());
        return new ProtocolStart(
                epoch.self(),
                epoch.groupContext(),
                log.hardState(),
                log.recovery(),
                log.boundary(),
                // The base has no proof of this epoch, and no member needs it from the protocol.
                state == null || state.index() == boundary ? null : state,
                log.tail(),
                log.terms(),
                first
                        ? log.configurations()
                        : List.of(new ConfigurationAt(
                                log.boundary().index(), epoch.setup().genesis().withoutClients())),
                log.lastProposedNanos(),
                incarnation,
                log.log().nextIoSeq(),
                settings,
                epoch.limits(),
                epoch.setup().runtime().random().split(),
                crypto.counting(epoch.setup().signer()),
                start.ownMessages(),
                terms(epoch, first ? 1 : boundary + 1),
                first ? 0 : start.firstLeader(),
                accounts);
    }

    private static EpochTerms terms(ReplicaEpoch epoch, long firstIndex) {
        HostSetup setup = epoch.setup();
        return setup.epoch().terms(setup.genesis(), epoch.groupId(), firstIndex);
    }

    /** Checks the messages of this epoch, and hands them to {@code receiver}. */
    static PeerTraffic.Gate gate(
            ReplicaEpoch epoch,
            NodeCrypto crypto,
            EnrolledKeys keys,
            Protocol protocol,
            PeerTraffic.MessageSink receiver) {
        HostSetup setup = epoch.setup();
        ProtocolFactory.SignatureContext signatures = new ProtocolFactory.SignatureContext(
                epoch.groupContext(),
                crypto.cachingVerifier,
                keys::memberKey,
                keys::maySend,
                setup.signing(),
                setup.genesis(),
                setup.settings(),
                terms(epoch, epoch.boundary().index() + 1));
        return new PeerTraffic.Gate(
                epoch.groupContext(),
                keys,
                new Envelope.Opener(
                        setup.signing(),
                        crypto.cachingVerifier,
                        setup.protocol().codec(signatures),
                        setup.limits(),
                        protocol.relevance()),
                setup.signing() ? crypto.counting(setup.signer()) : null,
                receiver);
    }
}
