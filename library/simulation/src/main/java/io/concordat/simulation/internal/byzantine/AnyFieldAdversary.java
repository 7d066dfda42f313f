package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.crypto.Signer;
import io.concordat.crypto.wire.EnvelopeWire.EnvelopeHeader;
import io.concordat.crypto.wire.EnvelopeWire.SignedHeader;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.handover.EpochMessage;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.Complaints;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.UnguardedSigner;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Message;
import io.concordat.simulation.ByzantineBehaviour.ColludingClient;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.MessageFields.BundleContents;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * B28: changes any field of anything that the node sends: protocol messages, envelopes, snapshots, epochs, the first
 * message of a connection, and everything for clients. What it changes it signs again with its own key. It also
 * withholds messages, sends them late, repeats old ones, and sends messages that it has no reason to send.
 */
final class AnyFieldAdversary extends Behaviour {
    private static final long LATEST_NANOS = 3_000_000_000L;

    private static final int LATE_PERCENT = 2;
    private static final int REPEATED_PERCENT = 2;
    private static final int INVENTED_PERCENT = 5;
    private static final int SNAPSHOT_PERCENT = 10;
    private static final int COMPLAINT_PERCENT = 6;
    /** How often a message is repeated that is repeated all the time. */
    private static final int FAVOURITE_PERCENT = 10;

    private static final int NEW_FAVOURITE_PERMILLE = 2;
    private static final int MANY_COPIES = 5;

    private final Deque<Late> late = new ArrayDeque<>();

    private @Nullable Message favourite;
    private int copies;

    private record Late(long at, Effect.Send send) {}

    /** The fields that this behaviour can change. */
    static SortedSet<String> fields() {
        SortedSet<String> all = new TreeSet<>(MessageFields.paths(PbftMessage.class));
        all.addAll(MessageFields.paths(SnapshotMessage.class));
        all.addAll(MessageFields.paths(EpochMessage.class));
        all.addAll(MessageFields.paths(PeerHello.class));
        all.addAll(FrameAttacks.fields(FrameAttacks.ANSWERS));
        all.addAll(NodeAnswers.fields());
        EnvelopeHeader.getDescriptor().getFields().forEach(field -> all.add("EnvelopeHeader." + field.getName()));
        return all;
    }

    @Override
    Event receive(Event event, ByzantineReplica replica) {
        if (event instanceof Event.Received received) {
            replica.context.attacks().sample(received.message());
        }
        return event;
    }

    @Override
    void send(Effect.Send send, ByzantineReplica replica) {
        FieldAttacks attacks = replica.context.attacks();
        attacks.sample(send.message());
        attacks.state(replica.state());
        if (replica.chance(LATE_PERCENT) && attacks.does("delays", send.message(), send.to())) {
            replica.deviated();
            late.add(new Late(replica.now() + replica.below((int) (LATEST_NANOS / 1_000)) * 1_000L, send));
            return;
        }
        List<Object> others = attacks.instead(send.message(), send.to(), replica.now(), sealing(replica));
        if (others.isEmpty()) {
            replica.deviated();
        } else if (others.get(0) == send.message()) {
            replica.pass(send);
        } else {
            others.forEach(other -> replica.replace(send, (Message) other));
        }
    }

    private static MessageFields.Sealing sealing(ByzantineReplica replica) {
        return (record, changed) -> sealed(record, changed, replica);
    }

    @Override
    void tick(ByzantineReplica replica) {
        late.removeIf(one -> {
            boolean due = one.at() <= replica.now();
            if (due) {
                replica.pass(one.send());
            }
            return due;
        });
        FieldAttacks attacks = replica.context.attacks();
        if (favourite == null || replica.below(1_000) < NEW_FAVOURITE_PERMILLE) {
            Object next = replica.chance(50) ? attacks.earlierMessage(Message.class) : invented(replica);
            favourite = next instanceof PbftMessage message ? message : favourite;
            copies = replica.chance(20) ? MANY_COPIES : 0;
        }
        Message repeated = favourite;
        int times = copies + (replica.chance(FAVOURITE_PERCENT) ? 1 : 0);
        for (int to : replica.others()) {
            if (repeated != null && times > 0 && attacks.does("repeats", repeated, to)) {
                Collections.nCopies(times, repeated).forEach(copy -> replica.send(to, copy));
            }
            if (replica.chance(REPEATED_PERCENT)
                    && attacks.earlierMessage(Message.class) instanceof Message message
                    && attacks.does("repeats", message, to)) {
                replica.send(to, message);
            }
            if (replica.chance(INVENTED_PERCENT)
                    && invented(replica) instanceof Message message
                    && attacks.does("invents", message, to)) {
                attacks.changedOnce(message, to, sealing(replica)).forEach(other -> replica.send(to, (Message) other));
            }
        }
    }

    private static @Nullable Object invented(ByzantineReplica replica) {
        if (replica.chance(COMPLAINT_PERCENT)) {
            return new Complaints(
                    replica.view(), List.of(ComplaintAbuse.signed(replica, replica.view(), replica.start.self())));
        }
        return replica.context
                .attacks()
                .invented(
                        replica.chance(SNAPSHOT_PERCENT) ? SnapshotMessage.class : PbftMessage.class, sealing(replica));
    }

    /** Changed statements get a valid signature, and the statement about a message covers its new contents. */
    private static Object sealed(Object record, String changed, ByzantineReplica replica) {
        UnguardedSigner signer = replica.signer;
        if (record instanceof Statement own) {
            // A changed statement of another member becomes one of its own: it has no other key.
            boolean signs = !changed.equals("signer") && !changed.equals("signature");
            return signs ? signer.sign(own.phase(), own.view(), own.index(), own.digest()) : own;
        }
        ColludingClient client = replica.context.client();
        if (record instanceof BundleContents bundle && client != null) {
            return bundle.sealed(client.key(), changed);
        }
        if (changed.equals("statement")) {
            return record;
        }
        if (record instanceof PrePrepare proposal) {
            Statement signed =
                    signer.proposal(proposal.term(), proposal.batch()).statement();
            return new PrePrepare(signed, proposal.batch(), proposal.fast());
        } else if (record instanceof Checkpoint own) {
            Hash digest = CheckpointCertificate.digest(own.index(), own.chain(), own.root(), own.bytes());
            return new Checkpoint(
                    signer.sign(Phase.CHECKPOINT, 0, own.index(), digest), own.chain(), own.root(), own.bytes());
        } else if (record instanceof ViewChange own) {
            return signer.change(own.term(), own.index(), own.carried());
        } else if (record instanceof NewView own) {
            return signer.newView(own.term(), own.changes(), own.proposals());
        } else if (record instanceof Complaints own && changed.equals("term")) {
            return new Complaints(
                    own.term(), List.of(ComplaintAbuse.signed(replica, own.term(), replica.start.self())));
        }
        return record;
    }

    @Override
    Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
        FrameAttacks answers = new FrameAttacks(context.attacks(), FrameAttacks.ANSWERS, MessageFields.Sealing.NONE);
        return new FrameChanges(correct, context.attacks(), answers, deviated);
    }

    /** Changes what the node sends outside the protocol. */
    private record FrameChanges(HostSetup setup, FieldAttacks attacks, FrameAttacks answers, Runnable deviated)
            implements Changes {
        private long now() {
            return setup.runtime().clock().monotonicNanos();
        }

        private List<Object> instead(Object message, int receiver) {
            attacks.sample(message);
            return counted(attacks.instead(message, receiver, now(), this::sealed), message);
        }

        private <T> List<T> counted(List<T> sent, T correct) {
            if (!sent.equals(List.of(correct))) {
                deviated.run();
            }
            return sent;
        }

        private Object sealed(Object record, String changed) {
            Signer signer = setup.signer();
            return record instanceof SignedStart start && signer != null && !changed.equals("signature")
                    ? SignedStart.sign(signer, setup.cluster(), setup.self(), start.boot(), start.incarnation())
                    : record;
        }

        @Override
        public PeerHello hello(int node, PeerHello hello) {
            return (PeerHello) instead(hello, node).stream().findFirst().orElse(hello);
        }

        @Override
        public List<Frame> toNode(int node, Frame frame) {
            try {
                SignedHeader outer = SignedHeader.parseFrom(frame.header().toArray());
                EnvelopeHeader header = EnvelopeHeader.parseFrom(outer.getHeader());
                if (attacks.seldom()) {
                    return instead(header, node).stream()
                            .map(other -> with(outer, (EnvelopeHeader) other, frame))
                            .toList();
                }
                EngineMessages route = EngineMessages.along(header, setup.signer());
                List<Frame> frames = new ArrayList<>();
                Message message = EngineMessages.read(frame);
                if (message == null) {
                    frames.add(frame);
                } else {
                    attacks.sample(message);
                    counted(attacks.instead(message, node, now(), route), message)
                            .forEach(other -> frames.add(route.write((Message) other)));
                }
                if (attacks.seldom()
                        && withoutReason(route) instanceof Message added
                        && attacks.does("adds", added, node)) {
                    deviated.run();
                    attacks.changedOnce(added, node, route).forEach(other -> frames.add(route.write((Message) other)));
                }
                return frames;
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("an envelope that cannot be read", e);
            }
        }

        private static Frame with(SignedHeader outer, EnvelopeHeader header, Frame frame) {
            SignedHeader changed =
                    outer.toBuilder().setHeader(header.toByteString()).build();
            return new Frame(frame.kind(), frame.group(), Bytes.wrap(changed.toByteArray()), frame.payload());
        }

        private @Nullable Object withoutReason(EngineMessages route) {
            return attacks.below(2) == 0
                    ? attacks.earlierMessage(EpochMessage.class)
                    : attacks.invented(EpochMessage.class, route);
        }

        @Override
        public List<Frame> toClient(Bytes key, Frame frame) {
            int client = key.hashCode() | Integer.MIN_VALUE; // negative, unlike the number of a node
            return counted(answers.instead(frame, client, now()), frame);
        }
    }
}
