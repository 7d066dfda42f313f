package io.concordat.api.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A relay's request for an {@link OutboxPage}. It is a stale read that the member answers instead of the machine, so
 * it has the deadline of such a read, and waits for replays and new epochs. It never leaves the process.
 *
 * @param after the page begins after this number
 * @param acknowledged a message that should have left the outbox; 0 for none
 * @param bytes the page ends with the message that reaches this size
 */
public record OutboxRead(String outbox, long after, long acknowledged, int bytes) {
    /** Random, so that no query of a program or of a remote client is mistaken for this request. */
    private static final Bytes MARK = Bytes.utf8(UUID.randomUUID().toString());

    public Bytes encode() {
        return new ByteWriter(128)
                .raw(MARK)
                .sized(Bytes.utf8(outbox))
                .u64(after)
                .u64(acknowledged)
                .u32(bytes)
                .toBytes();
    }

    /** Null for a query to the machine. */
    public static @Nullable OutboxRead in(Bytes query) throws MalformedException {
        ByteReader in = new ByteReader(query);
        return query.length() > MARK.length() && in.raw(MARK.length()).equals(MARK)
                ? new OutboxRead(in.sized(in.remaining()).toUtf8(), in.u64(), in.u64(), in.u32())
                : null;
    }
}
