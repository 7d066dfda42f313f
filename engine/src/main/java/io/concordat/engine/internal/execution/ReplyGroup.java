package io.concordat.engine.internal.execution;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * The cached replies of commands that were executed together: marks of the commands, then the results exactly as a
 * REPLIES frame carries them, so that the reply to a new bundle is a slice of the cache. Immutable; confined like its
 * session.
 */
public final class ReplyGroup {

    /** The outcome byte of a result: the state machine's reply. */
    static final int REPLY = 0;
    /** The outcome byte of a result: refused, followed by "CODE message". */
    static final int REFUSED = 1;
    /** The size of a result without bytes: outcome and length. */
    static final int RESULT_HEAD = 5;

    private final long firstNumber;
    private final int count;
    private final Bytes encoded;
    private int @Nullable [] ends;

    private ReplyGroup(long firstNumber, int count, Bytes encoded) {
        this.firstNumber = firstNumber;
        this.count = count;
        this.encoded = encoded;
    }

    static ReplyGroup of(long firstNumber, int count, ByteWriter marks, ByteWriter results) {
        byte[] joined = new byte[4 + marks.size() + results.size()];
        new ByteWriter(16).u32(count).toBytes().copyTo(joined, 0);
        int resultsAt = 4 + marks.size();
        marks.toBytes().copyTo(joined, 4);
        results.toBytes().copyTo(joined, resultsAt);
        return new ReplyGroup(firstNumber, count, Bytes.wrap(joined));
    }

    static ReplyGroup decode(long firstNumber, Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded);
        int count = in.count(CommandMark.LENGTH + RESULT_HEAD);
        if (count == 0 || firstNumber <= 0) {
            throw new MalformedException("group of " + count + " replies from number " + firstNumber);
        }
        in.raw(count * CommandMark.LENGTH);
        for (int i = 0; i < count; i++) {
            in.u8();
            in.sized(in.remaining());
        }
        in.end();
        return new ReplyGroup(firstNumber, count, encoded);
    }

    long firstNumber() {
        return firstNumber;
    }

    long lastNumber() {
        return firstNumber + count - 1;
    }

    Bytes encoded() {
        return encoded;
    }

    /** All results, in order, as on the wire. */
    Bytes results() {
        int at = 4 + count * CommandMark.LENGTH;
        return encoded.slice(at, encoded.length() - at);
    }

    Bytes mark(long number) {
        return encoded.slice(4 + offset(number) * CommandMark.LENGTH, CommandMark.LENGTH);
    }

    /** One result as on the wire: u8 outcome, u32 length, bytes. */
    Bytes result(long number) {
        int[] known = ends == null ? findEnds() : ends;
        int offset = offset(number);
        int from = offset == 0 ? 4 + count * CommandMark.LENGTH : known[offset - 1];
        return encoded.slice(from, known[offset] - from);
    }

    private int[] findEnds() {
        int[] found = new int[count];
        int at = 4 + count * CommandMark.LENGTH;
        for (int i = 0; i < count; i++) {
            int length = 0;
            for (int b = 1; b <= 4; b++) {
                length = length << 8 | (encoded.get(at + b) & 0xff);
            }
            at += RESULT_HEAD + length;
            found[i] = at;
        }
        ends = found;
        return found;
    }

    private int offset(long number) {
        return (int) (number - firstNumber);
    }

    /**
     * The cached reply to one command of the client with {@code clientKey}.
     *
     * @param refused whether {@code bytes} are "CODE message" rather than the state machine's reply
     */
    public record CachedReply(Bytes clientKey, boolean refused, Bytes bytes) {}
}
