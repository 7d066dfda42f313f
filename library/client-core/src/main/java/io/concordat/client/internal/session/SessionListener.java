package io.concordat.client.internal.session;

import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Waiting;

/** Receives a session's events. Called on the callbacks executor, one call at a time, in order. */
public interface SessionListener {
    SessionListener NONE = new SessionListener() {
        @Override
        public void event(long number, Bytes event) {}

        @Override
        public void lost(String code) {}
    };

    /** Event {@code number} of this session: 1, 2, 3 …, each once. */
    void event(long number, Bytes event);

    /** The session has ended without being closed; {@code code} is the reason. The last call. */
    void lost(String code);

    default SessionReceiver receiver() {
        Waiting waiting = this instanceof Waiting atTimes ? atTimes : () -> true;
        return this == NONE ? SessionReceiver.NONE : new SessionReceiver(this::event, this::lost, waiting);
    }
}
