package io.concordat.api.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Names one queue of messages within a group.
 *
 * @param party null for a {@code StateOutbox}
 */
public record OutboxName(String outbox, @Nullable String party) {
    /** It decides results, so no release may change it. */
    public static final int MOST_PARTY_BYTES = 255;

    private static final int MOST_NAME_BYTES = 127;

    public OutboxName {
        int length = Bytes.utf8(Objects.requireNonNull(outbox, "outbox")).length();
        if (length == 0 || length > MOST_NAME_BYTES) {
            throw new IllegalArgumentException("the name of an outbox has 1 to 127 bytes, not " + length);
        } else if (party != null && Bytes.utf8(party).length() > MOST_PARTY_BYTES) {
            throw new IllegalArgumentException("the name of a party has at most " + MOST_PARTY_BYTES + " bytes");
        }
    }

    /**
     * What a receiver gets as the origin of the messages that {@code history} has numbered in this queue. Receivers
     * store it, so no release may change it.
     */
    public String origin(String group, Bytes history) {
        if (history.isEmpty()) {
            return group + "/" + outbox + (party == null ? "" : "/" + party);
        }
        Bytes digest = Hash.of(history, encode(new ByteWriter(64)).toBytes()).bytes();
        return new UUID(digest.u64(0), digest.u64(Long.BYTES)).toString();
    }

    ByteWriter encode(ByteWriter out) {
        out.sized(Bytes.utf8(outbox)).flag(party != null);
        return party == null ? out : out.sized(Bytes.utf8(party));
    }

    static OutboxName decode(ByteReader in) throws MalformedException {
        try {
            return new OutboxName(
                    in.sized(MOST_NAME_BYTES).toUtf8(),
                    in.flag() ? in.sized(MOST_PARTY_BYTES).toUtf8() : null);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public String toString() {
        return "the outbox '" + outbox + "'" + (party == null ? "" : " of the party '" + party + "'");
    }
}
