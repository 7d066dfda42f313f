package io.concordat.engine.internal.order.replica;

import io.concordat.change.internal.Rotation;
import io.concordat.config.Settings;
import io.concordat.crypto.Envelope;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.change.epoch.Learner;
import io.concordat.engine.internal.context.EnrolledKeys;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.ReplicaStart;
import io.concordat.engine.internal.context.SharedByGroups;
import io.concordat.engine.internal.legacy.OldEpochRules;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.order.peers.PeerTraffic;
import io.concordat.protocol.EpochTerms;
import io.concordat.protocol.PeerAccounts;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.ConfigurationAt;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.internal.GroupAccounts;
import java.util.List;

/** Tells the protocol of a replica where it starts, and with which keys its messages are checked. */
final class ProtocolWiring {
    private ProtocolWiring() {}

    static GroupAccounts accounts(ReplicaContext context) {
        SharedByGroups shared = context.parts().node.shared();
        return new GroupAccounts(peer -> shared.peer(peer).account);
    }

    /** A member without a vote runs a {@link Learner}. */
    static Protocol start(ReplicaContext context, ReplicaStart start, PeerAccounts accounts) {
        ProtocolFactory factory = context.setup().protocol();
        ProtocolStart state = protocolStart(context, start, accounts);
        return context.votes()
                ? factory.start(state)
                : new Learner(state, context.history(), factory.proofs(), context.verifier());
    }

    private static ProtocolStart protocolStart(ReplicaContext context, ReplicaStart start, PeerAccounts accounts) {
        OpenedLog log = context.opened();
        SnapshotMark state = ReplicaStart.protocolSnapshot(start.log(), start.restored());
        long boundary = context.boundary().index();
        boolean first = context.history().epoch() == 0;
        Settings settings =
                Rotation.forGroup(context.setup().settings(), context.group().name());
        return new ProtocolStart(
                context.self(),
                context.groupContext(),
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
                                log.boundary().index(),
                                context.setup().genesis().withoutClients())),
                log.lastProposedNanos(),
                context.incarnations().incarnation(),
                log.log().nextIoSeq(),
                settings,
                context.limits(),
                context.setup().runtime().random().split(),
                context.counters().counting(context.setup().signer()),
                start.ownMessages(),
                terms(context, first ? 1 : boundary + 1),
                first ? 0 : start.firstLeader(),
                accounts);
    }

    private static EpochTerms terms(ReplicaContext context, long firstIndex) {
        HostSetup setup = context.setup();
        return setup.epoch().terms(setup.genesis(), context.groupId(), firstIndex);
    }

    /** Checks the messages of this epoch, and hands them to {@code receiver}. */
    static PeerTraffic.Gate gate(
            ReplicaContext context, EnrolledKeys keys, Protocol protocol, PeerTraffic.MessageSink receiver) {
        HostSetup setup = context.setup();
        ProtocolFactory.SignatureContext signatures = new ProtocolFactory.SignatureContext(
                context.groupContext(),
                context.cachingVerifier(),
                keys::memberKey,
                keys::maySend,
                setup.signing(),
                setup.genesis(),
                setup.settings(),
                terms(context, context.boundary().index() + 1));
        return new PeerTraffic.Gate(
                context.groupContext(),
                keys,
                new Envelope.Opener(
                        setup.signing(),
                        context.cachingVerifier(),
                        setup.protocol().codec(signatures),
                        setup.limits(),
                        protocol.relevance()),
                setup.signing() ? context.counters().counting(setup.signer()) : null,
                OldEpochRules.sharesSignatures(setup.epoch().revision()),
                receiver);
    }
}
