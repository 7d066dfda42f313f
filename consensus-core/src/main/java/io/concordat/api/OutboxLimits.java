package io.concordat.api;

import io.concordat.bytes.Bytes;
import java.util.Objects;

/** The sizes of messages and pages in both kinds of outbox. They decide results, so no release may change them. */
final class OutboxLimits {
    static final int PAGE_MESSAGES = 1_024;

    /**
     * A page must fit into a reply even with the smallest frames that a cluster can have. This is also the limit of one
     * message, because a message that fits no reply would hold up all later ones.
     */
    private static final int PAGE_BYTES = 128 << 10;

    private OutboxLimits() {}

    static <M> Bytes encode(CheckedCodec<M> codec, M message) {
        Bytes bytes = codec.encode(Objects.requireNonNull(message, "message"));
        if (bytes.length() > PAGE_BYTES) {
            throw new IllegalArgumentException("a message in an outbox has at most " + PAGE_BYTES + " bytes, not "
                    + bytes.length() + ": divide it, or store the data in a map and send its key");
        }
        return bytes;
    }

    /** The beginning of {@code waiting} that fits into one reply. */
    static KeyRange firstPage(View messages, KeyRange waiting) {
        long[] bytes = {0};
        int[] fitting = {0};
        messages.scan(waiting.limit(PAGE_MESSAGES), (key, message) -> {
            bytes[0] += message.length();
            return bytes[0] <= PAGE_BYTES && ++fitting[0] < PAGE_MESSAGES;
        });
        return waiting.limit(fitting[0]);
    }
}
