package io.concordat.transport.internal;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.config.Limits;
import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.crypto.Verifier.BadSignatureException;
import io.concordat.crypto.wire.EnvelopeWire.EnvelopeHeader;
import io.concordat.crypto.wire.EnvelopeWire.SignedHeader;
import io.concordat.protocol.Message;
import io.concordat.protocol.Message.Relevance;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The signed header of a message between replicas. It binds the message to its cluster, group, epoch, both nodes and
 * their incarnations, so that it is valid nowhere else. The signature covers the header bytes as sent, so they are
 * never encoded again. Immutable.
 */
public final class Envelope {
    /** So many messages can share a signature. */
    public static final int MOST_TOGETHER = 16;

    private static final Bytes DOMAIN = Bytes.utf8("concordat/envelope/1\n");
    private static final Bytes SHARED_DOMAIN = Bytes.utf8("concordat/envelopes/1\n");
    private static final int SIGNATURE_LENGTH = 64;

    private final EnvelopeHeader header;
    private final Bytes headerBytes;
    private final Bytes signature;
    private final Bytes shared;
    private final Bytes payload;

    /** A connection from one incarnation of a node to one of another, within a group. */
    public record Route(
            GroupContext context, int sender, long senderIncarnation, int receiver, long receiverIncarnation) {}

    private Envelope(EnvelopeHeader header, SignedHeader sealed, Bytes payload) {
        this.header = header;
        this.headerBytes = Protobuf.bytes(sealed.getHeader());
        this.signature = Protobuf.bytes(sealed.getSignature());
        this.shared = Protobuf.bytes(sealed.getShared());
        this.payload = payload;
    }

    /** {@code signer} is null in an insecure cluster, and for kinds of messages that are not signed. */
    public static Frame seal(Route route, Message message, @Nullable Signer signer) {
        Bytes header = header(route, message);
        Bytes signature = signer == null ? Bytes.EMPTY : signer.sign(Bytes.concat(DOMAIN, header));
        return frame(route, message, header, signature, Bytes.EMPTY);
    }

    /**
     * Seals each message for the route at its position, all with one signature. Each stays bound to its own route.
     * Only members that know engine revision 3 can open them.
     */
    public static List<Frame> sealTogether(List<Route> routes, List<Message> messages, Signer signer) {
        if (routes.size() != messages.size() || routes.isEmpty() || routes.size() > MOST_TOGETHER) {
            throw new IllegalArgumentException(messages.size() + " messages for " + routes.size()
                    + " routes: there must be as many, from 1 to " + MOST_TOGETHER);
        }
        Bytes[] headers = new Bytes[routes.size()];
        Bytes[] hashes = new Bytes[routes.size()];
        for (int i = 0; i < headers.length; i++) {
            headers[i] = header(routes.get(i), messages.get(i));
            hashes[i] = Hash.of(headers[i]).bytes();
        }
        Bytes shared = Bytes.concat(hashes);
        Bytes signature = signer.sign(Bytes.concat(SHARED_DOMAIN, shared));
        List<Frame> frames = new ArrayList<>(headers.length);
        for (int i = 0; i < headers.length; i++) {
            frames.add(frame(routes.get(i), messages.get(i), headers[i], signature, shared));
        }
        return frames;
    }

    private static Bytes header(Route route, Message message) {
        GroupContext context = route.context();
        return Protobuf.encode(EnvelopeHeader.newBuilder()
                .setCluster(Protobuf.string(context.cluster()))
                .setGroup(context.group())
                .setEpoch(context.epoch())
                .setSender(route.sender())
                .setSenderIncarnation(route.senderIncarnation())
                .setReceiver(route.receiver())
                .setReceiverIncarnation(route.receiverIncarnation())
                .setKind(message.kind())
                .setTerm(message.term())
                .setIndex(message.index())
                .setBody(Protobuf.string(message.body())));
    }

    private static Frame frame(Route route, Message message, Bytes header, Bytes signature, Bytes shared) {
        Bytes sealed = Protobuf.encode(SignedHeader.newBuilder()
                .setHeader(Protobuf.string(header))
                .setSignature(Protobuf.string(signature))
                .setShared(Protobuf.string(shared)));
        return new Frame(Frame.Kind.PEER, route.context().group(), sealed, message.payload());
    }

    /** Checks only the structure: rejects fields that are unknown, repeated, out of order or missing. */
    public static Envelope parse(Frame frame) throws MalformedException {
        if (frame.kind() != Frame.Kind.PEER) {
            throw new MalformedException("an envelope travels in a PEER frame, not in " + frame.kind());
        }
        SignedHeader sealed = Protobuf.decodeCanonical(SignedHeader.parser(), frame.header());
        Bytes signature = Protobuf.bytes(sealed.getSignature());
        if (!signature.isEmpty() && signature.length() != SIGNATURE_LENGTH) {
            throw new MalformedException("a signature has 64 bytes, not " + signature.length());
        }
        int shared = sealed.getShared().size();
        if (shared % Hash.LENGTH != 0 || shared > (signature.isEmpty() ? 0 : MOST_TOGETHER * Hash.LENGTH)) {
            throw new MalformedException("a signature cannot be shared by " + shared + " bytes of hashes");
        }
        EnvelopeHeader header = Protobuf.decodeCanonical(EnvelopeHeader.parser(), Protobuf.bytes(sealed.getHeader()));
        requireFields(header, frame);
        return new Envelope(header, sealed, frame.joinedPayload());
    }

    private static void requireFields(EnvelopeHeader header, Frame frame) throws MalformedException {
        boolean whole = header.getCluster().size() == GroupContext.CLUSTER_ID_LENGTH
                && header.getGroup() == frame.group()
                && header.getSender() > 0
                && header.getReceiver() > 0
                && header.getSenderIncarnation() != 0
                && header.getReceiverIncarnation() != 0
                && header.getKind() > 0
                && header.getKind() <= 255
                && header.getTerm() >= 0
                && header.getIndex() >= 0;
        if (!whole) {
            throw new MalformedException("an envelope with missing or impossible fields");
        }
    }

    /** Whether the header matches {@code expected}. A vote of one epoch must not count in another. */
    public boolean cameAlong(Route expected) {
        return Protobuf.bytes(header.getCluster()).equals(expected.context().cluster())
                && header.getGroup() == expected.context().group()
                && header.getEpoch() == expected.context().epoch()
                && header.getSender() == expected.sender()
                && header.getSenderIncarnation() == expected.senderIncarnation()
                && header.getReceiver() == expected.receiver()
                && header.getReceiverIncarnation() == expected.receiverIncarnation();
    }

    public boolean signed() {
        return !signature.isEmpty();
    }

    /** Verifies one signature; call it outside the loop. */
    public boolean verifiedBy(Verifier verifier, Bytes publicKey) {
        if (shared.isEmpty()) {
            return verifier.verify(publicKey, Bytes.concat(DOMAIN, headerBytes), signature);
        }
        Bytes own = Hash.of(headerBytes).bytes();
        for (int at = 0; at < shared.length(); at += Hash.LENGTH) {
            if (shared.slice(at, Hash.LENGTH).equals(own)) {
                return verifier.verify(publicKey, Bytes.concat(SHARED_DOMAIN, shared), signature);
            }
        }
        return false;
    }

    public long epoch() {
        return header.getEpoch();
    }

    public int kind() {
        return header.getKind();
    }

    public Bytes body() {
        return Protobuf.bytes(header.getBody());
    }

    /** Decodes the message, without a check of the signature. */
    public Message decode(Message.Codec codec, Limits limits) throws MalformedException, BadSignatureException {
        GroupContext context =
                new GroupContext(Protobuf.bytes(header.getCluster()), header.getGroup(), header.getEpoch());
        return codec.decode(new Message.Codec.Input(
                context, header.getKind(), header.getTerm(), header.getIndex(), body(), payload, limits));
    }

    /** Verifies and decodes envelopes. Protocols receive only messages that passed here. Thread-safe. */
    public static final class Opener {
        private final boolean signing;
        private final Verifier verifier;
        private final Message.Codec codec;
        private final Limits limits;
        private final Relevance relevance;

        public Opener(boolean signing, Verifier verifier, Message.Codec codec, Limits limits, Relevance relevance) {
            this.signing = signing;
            this.verifier = verifier;
            this.codec = codec;
            this.limits = limits;
            this.relevance = relevance;
        }

        /**
         * @param expected both nodes and their incarnations, as known from the connection
         * @param senderKey the sender's key, null if it is not a member
         * @return the message, or null if it belongs to another incarnation or can no longer have an effect. Correct
         *     nodes send such messages too
         */
        public @Nullable Message open(Frame frame, Envelope.Route expected, @Nullable Bytes senderKey)
                throws MalformedException, BadSignatureException {
            return open(Envelope.parse(frame), expected, senderKey);
        }

        /** As above, for a frame that is parsed already. */
        public @Nullable Message open(Envelope envelope, Envelope.Route expected, @Nullable Bytes senderKey)
                throws MalformedException, BadSignatureException {
            if (!envelope.cameAlong(expected)) {
                return null;
            }
            EnvelopeHeader header = envelope.header;
            if (senderKey == null) {
                throw new BadSignatureException("node " + expected.sender() + " is not enrolled");
            }
            if (!relevance.matters(header.getKind(), header.getTerm(), header.getIndex(), envelope.body())) {
                return null;
            }
            if (envelope.signed()
                    && !(signing && (needsNoProof(envelope) || envelope.verifiedBy(verifier, senderKey)))) {
                throw new BadSignatureException("kind " + header.getKind() + " from node " + expected.sender());
            }
            Message message = envelope.decode(codec, limits);
            if (signing && message.signed() != envelope.signed()) {
                throw new BadSignatureException(
                        "kind " + header.getKind() + (message.signed() ? " must" : " must not") + " be signed");
            }
            return message;
        }

        /** See {@link Relevance#holdsManySignatures}. */
        public boolean holdsManySignatures(Envelope envelope) {
            return relevance.holdsManySignatures(envelope.kind());
        }

        private boolean needsNoProof(Envelope envelope) {
            EnvelopeHeader header = envelope.header;
            return relevance.decidesNothing(header.getKind(), header.getTerm(), header.getIndex(), envelope.body());
        }
    }
}
