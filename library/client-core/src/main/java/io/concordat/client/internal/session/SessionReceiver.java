package io.concordat.client.internal.session;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Waiting;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Where a session reports to, on the executor for callbacks.
 *
 * @param event takes the number and the bytes of each event
 * @param lost takes the error code if the session ends without being closed
 * @param waiting whether an event is expected now
 */
public record SessionReceiver(BiConsumer<Long, Bytes> event, Consumer<String> lost, Waiting waiting) {
    /** For a session that awaits no events. */
    public static final SessionReceiver NONE = new SessionReceiver((number, event) -> {}, code -> {}, () -> false);
}
