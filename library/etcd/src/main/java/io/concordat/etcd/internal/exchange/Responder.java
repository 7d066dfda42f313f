package io.concordat.etcd.internal.exchange;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.state.EtcdException;
import org.jspecify.annotations.Nullable;

/** The way back to the client of one call. One thread at a time sends. Calls after the end are ignored. */
public interface Responder {
    /** Whether the client has read most of what was sent. If not, {@link Receiver#writable} follows when it has. */
    boolean ready();

    void send(Message response);

    /** For a response with keys or values. A port encodes it as the client reads. */
    default void send(Answer response) {
        send(response.whole());
    }

    /** A port asks for each response only when the client has read the one before, and on a thread of its own. */
    default void sendAll(Cursor<Answer> responses) {
        responses.forEach(this::send);
    }

    /** Pays for heap that a stream holds for its client, until {@link #release} or its end. False if there is none. */
    default boolean reserve(long bytes) {
        return true;
    }

    default void release(long bytes) {}

    /** {@code error}: null for success. */
    void end(@Nullable EtcdException error);

    /** Asks for one more request. The first comes without asking. The last one is paid for until then. */
    default void demand() {}

    default Credentials credentials() {
        return Credentials.NONE;
    }

    /** Whether the client wants an error while this node has no leader. */
    default boolean needsLeader() {
        return false;
    }
}
