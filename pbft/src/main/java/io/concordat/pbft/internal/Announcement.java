package io.concordat.pbft.internal;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;

/**
 * The primary names the digest of a proposal that may still be crossing a slow link, so that the backup can measure its
 * date from now. It promises nothing, and so has no signature. Sent from engine revision 10 on.
 */
public record Announcement(long term, long index, Hash digest) implements Message {
    public static final int KIND = Complaints.KIND + 1;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public Lane lane() {
        return Lane.CONTROL;
    }

    @Override
    public boolean signed() {
        return false;
    }

    @Override
    public Bytes body() {
        return digest.bytes();
    }
}
