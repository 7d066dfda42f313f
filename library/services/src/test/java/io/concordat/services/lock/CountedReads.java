package io.concordat.services.lock;

import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the entries that are read, as a measure of work that is equal on every machine. */
record CountedReads(KeyedState state, AtomicLong entries) implements KeyedState {
    @Override
    public @Nullable Bytes get(Bytes key) {
        entries.incrementAndGet();
        return state.get(key);
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        state.scan(prefix, from, (key, value) -> {
            entries.incrementAndGet();
            return visitor.visit(key, value);
        });
    }

    @Override
    public void put(Bytes key, Bytes value) {
        state.put(key, value);
    }

    @Override
    public boolean remove(Bytes key) {
        return state.remove(key);
    }

    @Override
    public View freeze() {
        return state.freeze();
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        return new CountedReads(state.scoped(prefix), entries);
    }
}
