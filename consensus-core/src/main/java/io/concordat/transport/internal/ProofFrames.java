package io.concordat.transport.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;

/**
 * Encodes PROOF and PROOF_REPLY frames. Request header, big-endian: id u64, kind u8; then for a receipt (1) session 16
 * bytes and number u64, for evidence (2) the first record u64. Reply header: id u64, error and message, each as length
 * u32 and text; an empty error means success. The payload is the proof.
 */
public final class ProofFrames {
    private static final int RECEIPT = 1;
    private static final int EVIDENCE = 2;
    private static final int SESSION_LENGTH = 16;
    private static final int MAX_TEXT = 1_024;

    private ProofFrames() {}

    /** A client's request for a proof. */
    public sealed interface Question {
        /** One member's part of the receipt for one of the client's commands. */
        record ReceiptOf(long id, Bytes session, long number) implements Question {}

        /** Evidence records from index {@code from} on, limited per reply. */
        record EvidenceFrom(long id, long from) implements Question {}

        /** Repeated in the reply. */
        long id();
    }

    /** A node's reply; {@code error} is empty on success. */
    public record Reply(long id, String error, String message, Bytes proof) {}

    public static Frame question(int group, Question question) {
        ByteWriter out = new ByteWriter(40).u64(question.id());
        if (question instanceof Question.ReceiptOf one) {
            out.u8(RECEIPT).raw(one.session()).u64(one.number());
        } else if (question instanceof Question.EvidenceFrom evidence) {
            out.u8(EVIDENCE).u64(evidence.from());
        }
        return Frame.of(Frame.Kind.PROOF, group, out.toBytes(), Bytes.EMPTY);
    }

    public static Question question(Frame frame) throws MalformedException {
        return ByteReader.all(frame.header(), in -> {
            long id = in.u64();
            int what = in.u8();
            return switch (what) {
                case RECEIPT -> new Question.ReceiptOf(id, in.raw(SESSION_LENGTH), positive(in.u64()));
                case EVIDENCE -> new Question.EvidenceFrom(id, positive(in.u64()));
                default -> throw new MalformedException("unknown kind of proof " + what);
            };
        });
    }

    private static long positive(long value) throws MalformedException {
        if (value < 0) {
            throw new MalformedException("number " + Long.toUnsignedString(value));
        }
        return value;
    }

    public static Frame reply(int group, long id, Bytes proof) {
        return reply(group, id, "", "", proof);
    }

    public static Frame refusal(int group, long id, ErrorCode error, String message) {
        return reply(group, id, error.name(), message, Bytes.EMPTY);
    }

    private static Frame reply(int group, long id, String error, String message, Bytes proof) {
        Bytes text = Bytes.utf8(message);
        ByteWriter out = new ByteWriter(64).u64(id).sized(Bytes.utf8(error));
        out.sized(text.slice(0, Math.min(text.length(), MAX_TEXT)));
        return Frame.of(Frame.Kind.PROOF_REPLY, group, out.toBytes(), proof);
    }

    public static Reply reply(Frame frame) throws MalformedException {
        Bytes proof = frame.joinedPayload();
        return ByteReader.all(
                frame.header(),
                in -> new Reply(
                        in.u64(),
                        in.sized(MAX_TEXT).toUtf8(),
                        in.sized(MAX_TEXT).toUtf8(),
                        proof));
    }
}
