package io.concordat.stored;

import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;

/** Appends each command to a durable store. The stored samples were written with this machine. */
final class Diary implements StateMachine {
    private final TextStore store;

    Diary(TextStore store) {
        this.store = store;
    }

    @Override
    public DurableStore durableStore() {
        return store;
    }

    @Override
    public Bytes apply(Command command) {
        store.append(command.bytes());
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Query query) {
        return store.text();
    }
}
