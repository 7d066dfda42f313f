package io.concordat.engine.internal.group;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Change;
import io.concordat.change.internal.Charters;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Handover;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.handover.EpochExchange;
import io.concordat.engine.internal.handover.EpochLinks;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.handover.HandoverSignatures;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.engine.internal.replica.Replica;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A replica's part in ending its epoch. In a group other than 0 it submits what group 0 has decided. When it has
 * executed and synced the change, it signs the handover and collects the others' signatures. Confined to the loop.
 */
final class EpochEnding {
    private final Replica replica;
    private final NodeCrypto crypto;
    private final EpochLinks links;
    private final EpochExchange exchange;
    private final HandoverSignatures signatures;
    private @Nullable Bundle adoption;
    private @Nullable Own own;

    /** {@code signature} is null at a learner. */
    private record Own(Handover handover, Configuration next, @Nullable Bytes signature) {}

    EpochEnding(Replica replica, NodeCrypto crypto, EpochLinks links, EpochExchange exchange) {
        this.replica = replica;
        this.crypto = crypto;
        this.links = links;
        this.exchange = exchange;
        this.signatures = new HandoverSignatures(replica.epoch.history().roster(), crypto.verifier, links);
    }

    private long epoch() {
        return replica.epoch.history().epoch();
    }

    /** Whether this replica waits for a certificate. {@code decided}: the newest history of group 0. */
    boolean underWay(EpochHistory decided) {
        Configuration newest = decided.configuration();
        boolean behind = newest != null && newest.epochOf(replica.epoch.groupId()) > epoch();
        return exchange.known().epoch() == epoch() && (own != null || behind);
    }

    private boolean adopts(EpochHistory decided) {
        Configuration newest = decided.configuration();
        int group = replica.epoch.groupId();
        return group != 0 && newest != null && Charters.ends(newest, group, epoch());
    }

    /** Whether this replica has yet to submit what group 0 has decided. */
    boolean isToBegin(EpochHistory decided) {
        return own == null && adoption == null && adopts(decided);
    }

    /** Sends again what may have been lost. */
    void repeat(EpochHistory decided) {
        signatures.forgive();
        if (own != null) {
            send(own);
        } else if (replica.epoch.votes() && adopts(decided)) {
            adoption = adoption == null ? adoption(decided) : adoption;
            replica.submit(adoption);
        }
    }

    private Bundle adoption(EpochHistory decided) {
        Signer signer = replica.epoch.setup().signer();
        Bytes change = new Change.Adoption(
                        decided.into(decided.epoch()), Objects.requireNonNull(decided.configuration()))
                .encode();
        Bundle.Identity from = new Bundle.Identity(
                decided.cluster(),
                replica.epoch.groupId(),
                Hash.of(change).bytes().slice(0, 16),
                signer.publicKey());
        return Bundle.change(from, change, replica.epoch.setup().signing() ? signer::sign : header -> Bytes.EMPTY);
    }

    /** The replica has executed the last entry of the epoch, and has synced it. */
    void synced(Handover handover, Configuration next) {
        Bytes signature = null;
        if (replica.epoch.votes()) {
            signature = crypto.counting(replica.epoch.setup().signer()).sign(handover.signedBytes());
            signatures.add(replica.epoch.self(), signature);
        }
        own = new Own(handover, next, signature);
        send(own);
        collect();
    }

    private void send(Own ended) {
        Bytes signature = ended.signature();
        if (signature != null) {
            links.connected().forEach(node -> links.send(node, new EpochMessage.Ended(epoch(), signature)));
        }
    }

    void received(int from, EpochMessage.Ended theirs) {
        if (theirs.epoch() == epoch()) {
            signatures.add(from, theirs.signature());
            collect();
        }
    }

    private void collect() {
        Own ended = own;
        if (ended != null && exchange.known().epoch() == epoch()) {
            HandoverCertificate certificate = signatures.certificate(ended.handover());
            if (certificate != null) {
                exchange.certified(certificate, ended.next(), replica.epoch.now());
            }
        }
    }
}
