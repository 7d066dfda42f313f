package io.concordat.api.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * The answer to an {@link OutboxRead}.
 *
 * @param holdsAcknowledged whether the acknowledged message is still in the outbox
 * @param awaitsQuorum whether later messages were left out, because no quorum has confirmed them yet
 * @param messages for each one, its u64 number and its sized bytes
 */
public record OutboxPage(boolean holdsAcknowledged, boolean awaitsQuorum, Bytes messages) {
    public Bytes encode() {
        return Bytes.concat(
                new ByteWriter(2).flag(holdsAcknowledged).flag(awaitsQuorum).toBytes(), messages);
    }

    public static OutboxPage decode(Bytes bytes) throws MalformedException {
        ByteReader in = new ByteReader(bytes);
        return new OutboxPage(in.flag(), in.flag(), in.raw(in.remaining()));
    }
}
