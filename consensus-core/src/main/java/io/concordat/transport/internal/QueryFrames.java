package io.concordat.transport.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.transport.Frame;
import io.concordat.transport.wire.ClientWire;
import java.util.List;

/**
 * Lets small queries share a frame, and their answers too, because passing a frame between threads costs more than
 * such a query. Each keeps its own id, deadline and outcome.
 *
 * <p>A shared payload is a count u32 and that many items. A query is the header and the payload of a frame of its own,
 * and an answer is its id u64 and its bytes. Each of those byte strings begins with its length u32.
 */
public final class QueryFrames {
    /** A quarter of the lowest {@code limits.client-frame-bytes}. */
    private static final int MOST_SHARED_BYTES = 16 << 10;

    private static final int QUERY_OVERHEAD = 2 * Integer.BYTES;
    private static final int ANSWER_OVERHEAD = Long.BYTES + Integer.BYTES;
    private static final Bytes SHARED =
            Protobuf.encode(ClientWire.Query.newBuilder().setShared(true));

    private QueryFrames() {}

    public record Question(ClientWire.Query header, Bytes query) {}

    public record Answer(long id, Bytes bytes) {
        /** What it adds to a shared frame. */
        public int size() {
            return ANSWER_OVERHEAD + bytes.length();
        }
    }

    /** Whether items with these sizes in all may share a frame. */
    public static boolean fit(long sizes) {
        return Integer.BYTES + sizes <= MOST_SHARED_BYTES;
    }

    /** What the frame of one query adds to a shared frame. */
    public static int sizeOf(Frame query) {
        return QUERY_OVERHEAD + query.header().length() + query.payloadLength();
    }

    /** One frame for queries of the same group, whose {@code sizes} must {@link #fit}. */
    public static Frame join(List<Frame> queries, int sizes) {
        Frame first = queries.get(0);
        if (queries.size() == 1) {
            return first;
        }
        ByteWriter out = new ByteWriter(Integer.BYTES + sizes)
                .list(queries, (query, to) -> to.sized(query.header()).sized(query.joinedPayload()));
        return Frame.of(Frame.Kind.QUERY, first.group(), SHARED, out.toBytes());
    }

    /** The queries of any QUERY frame. */
    public static List<Question> questions(Frame frame) throws MalformedException {
        ClientWire.Query header = Protobuf.decode(ClientWire.Query.parser(), frame.header());
        if (!header.getShared()) {
            return List.of(new Question(header, frame.joinedPayload()));
        }
        // A copy, because a waiting query counts only its own bytes, and must not keep the whole frame in memory.
        return items(
                frame.joinedPayload(),
                QUERY_OVERHEAD,
                in -> new Question(
                        Protobuf.decode(ClientWire.Query.parser(), in.sized(MOST_SHARED_BYTES)),
                        in.sized(MOST_SHARED_BYTES).compact()));
    }

    /** The payload of a shared reply. */
    public static Bytes encode(List<Answer> answers, int sizes) {
        return new ByteWriter(Integer.BYTES + sizes)
                .list(answers, (answer, to) -> to.u64(answer.id).sized(answer.bytes))
                .toBytes();
    }

    /** The answers in the payload of a shared reply. Each is a copy, because its caller may keep it. */
    public static List<Answer> answers(Bytes payload) throws MalformedException {
        return items(
                payload,
                ANSWER_OVERHEAD,
                in -> new Answer(in.u64(), in.sized(MOST_SHARED_BYTES).compact()));
    }

    private static <T> List<T> items(Bytes payload, int leastBytes, ByteReader.Decoder<T> item)
            throws MalformedException {
        if (payload.length() > MOST_SHARED_BYTES) {
            throw new MalformedException(
                    "a shared frame of " + payload.length() + " bytes, the limit is " + MOST_SHARED_BYTES);
        }
        List<T> items = ByteReader.all(payload, in -> in.list(leastBytes, item));
        // A client weighs a frame that finds no room by its items, so empty ones could pile up without a bound.
        if (items.isEmpty()) {
            throw new MalformedException("a shared frame is empty");
        }
        return items;
    }
}
