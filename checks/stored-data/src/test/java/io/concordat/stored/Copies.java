package io.concordat.stored;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.concurrent.atomic.AtomicInteger;

/** Stores each command many times, so that a short log makes a large state. The samples were written with it. */
final class Copies implements StateMachine {
    static final int COMMANDS = 10;

    private final AtomicInteger executions;
    private KeyedState state;

    Copies(AtomicInteger executions) {
        this.executions = executions;
    }

    static Bytes sample(int number) {
        return Bytes.utf8(Integer.toString(number).repeat(60_000));
    }

    @Override
    public void open(KeyedState opened) {
        state = opened;
    }

    @Override
    public Bytes apply(Command command) {
        executions.incrementAndGet();
        Bytes name = command.bytes().slice(0, 1);
        for (int copy = 0; copy < 29; copy++) {
            state.put(Bytes.concat(name, Bytes.utf8("/" + copy)), command.bytes());
        }
        return name;
    }

    @Override
    public Bytes query(Query query) {
        return state.get(query.bytes());
    }
}
