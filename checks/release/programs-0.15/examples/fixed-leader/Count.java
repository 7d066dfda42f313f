package fixedleader;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.Objects;

/** Counts its commands. A state machine does not depend on the protocol. */
public final class Count implements StateMachine {
    private static final Bytes KEY = Bytes.utf8("count");

    private KeyedState state;

    @Override
    public void open(KeyedState opened) {
        state = opened;
    }

    @Override
    public Bytes apply(Command command) {
        state.put(KEY, Bytes.utf8(Long.toString(Long.parseLong(count().toUtf8()) + 1)));
        return count();
    }

    @Override
    public Bytes query(Query query) {
        return count();
    }

    private Bytes count() {
        return Objects.requireNonNullElse(state.get(KEY), Bytes.utf8("0"));
    }
}
