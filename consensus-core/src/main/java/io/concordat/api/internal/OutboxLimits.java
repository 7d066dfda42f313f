package io.concordat.api.internal;

import static io.concordat.api.internal.MessageQueue.PAGE_BYTES;
import static io.concordat.api.internal.MessageQueue.PAGE_MESSAGES;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.util.Objects;

/** Applies the sizes of messages and pages to both kinds of outbox. */
public final class OutboxLimits {
    private OutboxLimits() {}

    public static <M> Bytes encode(CheckedCodec<M> codec, M message) {
        Bytes bytes = codec.encode(Objects.requireNonNull(message, "message"));
        if (bytes.length() > PAGE_BYTES) {
            throw new IllegalArgumentException("a message in an outbox has at most " + PAGE_BYTES + " bytes, not "
                    + bytes.length() + ": divide it, or store the data in a map and send its key");
        }
        return bytes;
    }

    /** The beginning of {@code waiting} that fits into one reply. */
    public static KeyRange firstPage(View messages, KeyRange waiting) {
        long[] bytes = {0};
        int[] fitting = {0};
        messages.scan(waiting.limit(PAGE_MESSAGES), (key, message) -> {
            bytes[0] += message.length();
            return bytes[0] <= PAGE_BYTES && ++fitting[0] < PAGE_MESSAGES;
        });
        return waiting.limit(fitting[0]);
    }
}
