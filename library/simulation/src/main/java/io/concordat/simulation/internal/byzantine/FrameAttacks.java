package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.runtime.HostRuntime.SeededRandom;
import io.concordat.simulation.internal.byzantine.MessageFields.BundleContents;
import io.concordat.simulation.internal.byzantine.MessageFields.Framed;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.ProofFrames;
import io.concordat.transport.internal.ProofFrames.Question;
import io.concordat.transport.wire.ClientWire;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The general adversary between clients and nodes, in either direction. It changes, withholds, delays and repeats
 * frames, and sends frames of kinds that a correct sender has no reason to send. Thread-safe.
 */
final class FrameAttacks {
    private static final int MAX_DELAY_MILLIS = 3_000;
    private static final Bytes NO_SESSION = Bytes.wrap(new byte[16]);

    /** One frame of each kind that clients send. */
    static final List<Framed> REQUESTS = List.of(
            new Framed(
                    Frame.Kind.BUNDLE,
                    0,
                    ClientWire.Submission.getDefaultInstance(),
                    BundleContents.of(Bundle.close(
                            new Bundle.Identity(NO_SESSION, 0, NO_SESSION, Hash.ZERO.bytes()), signed -> Bytes.EMPTY))),
            example(Frame.Kind.QUERY, ClientWire.Query.getDefaultInstance()),
            example(Frame.Kind.STATUS, ClientWire.StatusRequest.getDefaultInstance()),
            example(
                    Frame.Kind.ADMIN,
                    ClientWire.AdminRequest.newBuilder().setOperation(1).build()),
            example(Frame.Kind.PROOF, new Question.ReceiptOf(1, NO_SESSION, 1)),
            example(Frame.Kind.PROOF, new Question.EvidenceFrom(1, 0)));

    /** One frame of each kind that nodes send to clients. */
    static final List<Framed> ANSWERS = List.of(
            example(Frame.Kind.REPLIES, ClientWire.Replies.getDefaultInstance()),
            example(Frame.Kind.QUERY_REPLY, ClientWire.QueryReply.getDefaultInstance()),
            example(Frame.Kind.EVENTS, ClientWire.Events.getDefaultInstance()),
            example(Frame.Kind.STATUS_REPLY, ClientWire.StatusReply.getDefaultInstance()),
            example(Frame.Kind.ADMIN_REPLY, ClientWire.AdminReply.getDefaultInstance()),
            example(Frame.Kind.PROOF_REPLY, new ProofReply(1, "", "")));

    private final FieldAttacks attacks;
    private final List<Framed> examples;
    private final MessageFields.Sealing sealing;
    private final List<Delayed> delayed = new ArrayList<>();

    private record Delayed(long until, int receiver, Frame frame) {}

    /** The header of {@link ProofFrames.Reply}. */
    private record ProofReply(long id, String error, String message) {}

    /** @param examples {@link #REQUESTS} or {@link #ANSWERS} */
    FrameAttacks(FieldAttacks attacks, List<Framed> examples, MessageFields.Sealing sealing) {
        this.attacks = attacks;
        this.examples = examples;
        this.sealing = sealing;
    }

    private static Framed example(Frame.Kind kind, Object header) {
        return new Framed(kind, 0, header, Bytes.EMPTY);
    }

    /** The paths of all fields of such frames. */
    static SortedSet<String> fields(List<Framed> examples) {
        return examples.stream()
                .flatMap(example -> MessageFields.of(example, new SeededRandom(0), MessageFields.Sealing.NONE).stream())
                .map(MessageFields.Field::path)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The frames to send instead of {@code correct}. A delayed frame leaves with a later one to the same receiver. */
    synchronized List<Frame> instead(Frame correct, int receiver, long now) {
        List<Frame> frames = new ArrayList<>();
        delayed.removeIf(one -> one.receiver == receiver && now - one.until >= 0 && frames.add(one.frame));
        Framed message = read(correct);
        attacks.sample(message);
        List<Object> messages = new ArrayList<>();
        if (attacks.seldom()) {
            Framed example = examples.get(attacks.below(examples.size()));
            if (attacks.does("adds", example, receiver)) {
                messages.addAll(attacks.changedOnce(attacks.earlierLike(example), receiver, sealing));
            }
        }
        if (attacks.seldom() && attacks.does("delays", message, receiver)) {
            delayed.add(new Delayed(now + attacks.below(MAX_DELAY_MILLIS) * 1_000_000L, receiver, correct));
        } else {
            messages.addAll(attacks.instead(message, receiver, now, sealing));
        }
        messages.forEach(one -> frames.add(one == message ? correct : write((Framed) one)));
        return frames;
    }

    /** The switch has no default, so a new kind of frame does not compile until it is attacked. */
    static Framed read(Frame frame) {
        byte[] bytes = frame.header().toArray();
        try {
            Object header =
                    switch (frame.kind()) {
                        case BUNDLE -> ClientWire.Submission.parseFrom(bytes);
                        case REPLIES -> ClientWire.Replies.parseFrom(bytes);
                        case QUERY -> ClientWire.Query.parseFrom(bytes);
                        case QUERY_REPLY -> ClientWire.QueryReply.parseFrom(bytes);
                        case EVENTS -> ClientWire.Events.parseFrom(bytes);
                        case STATUS -> ClientWire.StatusRequest.parseFrom(bytes);
                        case STATUS_REPLY -> ClientWire.StatusReply.parseFrom(bytes);
                        case ADMIN -> ClientWire.AdminRequest.parseFrom(bytes);
                        case ADMIN_REPLY -> ClientWire.AdminReply.parseFrom(bytes);
                        case PROOF -> ProofFrames.question(frame);
                        case PROOF_REPLY -> {
                            ProofFrames.Reply reply = ProofFrames.reply(frame);
                            yield new ProofReply(reply.id(), reply.error(), reply.message());
                        }
                        case HELLO, REJECT, PEER -> throw new MalformedException("not a request or an answer");
                    };
            Object payload = frame.kind() == Frame.Kind.BUNDLE
                    ? BundleContents.of(Bundle.decode(frame.joinedPayload(), EpochRecords.ANY_SIZE))
                    : frame.kind() == Frame.Kind.ADMIN_REPLY
                            ? NodeAnswers.read(frame.joinedPayload())
                            : frame.joinedPayload();
            return new Framed(frame.kind(), frame.group(), header, payload);
        } catch (InvalidProtocolBufferException | MalformedException e) {
            throw new IllegalStateException("a correct " + frame.kind() + " frame cannot be read", e);
        }
    }

    static Frame write(Framed message) {
        Bytes header;
        if (message.header() instanceof Question question) {
            header = ProofFrames.question(0, question).header();
        } else if (message.header() instanceof ProofReply reply) {
            header = new ByteWriter(64)
                    .u64(reply.id)
                    .sized(Bytes.utf8(reply.error))
                    .sized(Bytes.utf8(reply.message))
                    .toBytes();
        } else {
            header = Bytes.wrap(((Message) message.header()).toByteArray());
        }
        Bytes payload = message.payload() instanceof BundleContents bundle
                ? bundle.encoded()
                : NodeAnswers.write(message.payload());
        return Frame.of(message.frameKind(), message.frameGroup(), header, payload);
    }
}
