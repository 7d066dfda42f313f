package io.concordat.services.lock;

import io.concordat.api.Command;
import io.concordat.bytes.Bytes;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/** A command's moment without an engine. One client key owns all sessions. */
public record Moment(
        Bytes bytes,
        Bytes session,
        long clusterNanos,
        BiConsumer<Bytes, Bytes> events,
        int revision,
        ToLongFunction<Bytes> sessionDeadlines)
        implements Command {
    Moment(Bytes bytes, Bytes session, long clusterNanos, BiConsumer<Bytes, Bytes> events) {
        this(bytes, session, clusterNanos, events, 2, any -> Long.MAX_VALUE);
    }

    @Override
    public long sessionDeadline(Bytes other) {
        return sessionDeadlines.applyAsLong(other);
    }

    @Override
    public long number() {
        return 1;
    }

    @Override
    public boolean maySpeakFor(Bytes other) {
        return true;
    }

    @Override
    public long index() {
        return 1;
    }

    @Override
    public void emit(Bytes to, Bytes event) {
        events.accept(to, event);
    }
}
