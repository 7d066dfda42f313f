package io.concordat.etcd.internal.exchange;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.state.EtcdException;
import org.jspecify.annotations.Nullable;

/** The way back to the client of one call. One thread at a time sends. Calls after the end are ignored. */
public interface Responder {
    /** Whether the client has read most of what was sent. If not, {@link Receiver#writable} follows when it has. */
    boolean ready();

    void send(Message response);

    /** {@code error}: null for success. */
    void end(@Nullable EtcdException error);

    /** Asks for one more request. The first comes without asking. */
    default void demand() {}

    default Credentials credentials() {
        return Credentials.NONE;
    }

    /** Whether the client wants an error while this node has no leader. */
    default boolean needsLeader() {
        return false;
    }
}
