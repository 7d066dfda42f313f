package io.concordat.jepsen.workload.internal;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.ServiceProvider;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Registers by name, 0 at first. Commands are texts: {@code write REGISTER VALUE} and {@code cas REGISTER EXPECTED
 * VALUE}; a query is the name of a register. Not one of Concordat's services: a run's cluster mounts it by its name and
 * the jar it is in, as any user's state machine.
 */
public final class RegisterService implements StateMachine {
    public static final String NAME = "register";
    public static final Bytes DONE = Bytes.utf8("done");
    /** A cas found another value and changed nothing. */
    private static final Bytes DIFFERENT = Bytes.utf8("different");

    private @Nullable StateMap<String> values;

    /** Makes it mountable by its name. */
    public static final class Provider implements ServiceProvider {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public StateMachine create(Limits limits) {
            return new RegisterService();
        }
    }

    @Override
    public void open(KeyedState state) {
        values = new StateMap<>(state, "values", Codec.UTF8);
    }

    @Override
    public Bytes apply(Command command) {
        String[] fields = command.bytes().toUtf8().split(" ");
        if (fields[0].equals("cas") && !fields[2].equals(value(fields[1]))) {
            return DIFFERENT;
        }
        Objects.requireNonNull(values).put(fields[1], fields[fields.length - 1]);
        return DONE;
    }

    @Override
    public Bytes query(Query query) {
        return Bytes.utf8(value(query.bytes().toUtf8()));
    }

    private String value(String register) {
        return Objects.requireNonNull(values).getOrDefault(register, "0");
    }
}
