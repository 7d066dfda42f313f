package io.concordat.node;

import io.concordat.api.Command;
import io.concordat.api.Group;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Stores each command under the next number, and replies with that number. */
@NullMarked
class Numbers implements StateMachine {
    @SuppressWarnings("NullAway.Init") // open() is called first
    private KeyedState state;

    static long add(Group group) {
        return Long.parseLong(group.within(Duration.ofSeconds(60))
                .submit(Bytes.utf8("entry"))
                .join()
                .orThrow()
                .toUtf8());
    }

    @Override
    public void open(KeyedState opened) {
        state = opened;
    }

    @Override
    public Bytes apply(Command command) {
        Bytes number = Bytes.utf8(Long.toString(state.count(KeyRange.all()) + 1));
        state.put(number, command.bytes());
        return number;
    }

    @Override
    public Bytes query(Query query) {
        return Bytes.utf8(Long.toString(state.count(KeyRange.all())));
    }
}
