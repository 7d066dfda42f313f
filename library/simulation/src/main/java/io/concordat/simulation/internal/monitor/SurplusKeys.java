package io.concordat.simulation.internal.monitor;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Keys that one replica adds and later removes, as if a command had failed at the others. Afterwards the contents are
 * equal again, but the trees may have different shapes, which only the state hash shows.
 */
final class SurplusKeys {
    /** Enough to split a leaf several times. */
    private static final int COUNT = 48;

    private final IntFunction<Bytes> key;
    private final BooleanSupplier removalDue;
    private Bytes client = Bytes.EMPTY;
    private long addedAt;

    SurplusKeys(IntFunction<Bytes> key, BooleanSupplier removalDue) {
        this.key = key;
        this.removalDue = removalDue;
    }

    /** Returns whether this command has removed them. One client does both, because the state counts each one's use. */
    boolean addOrRemove(KeyedState state, Command command) {
        if (addedAt == 0) {
            addedAt = command.index();
            client = command.clientKey();
            keys().forEach(each -> state.put(each, each));
        } else if (command.index() > addedAt && command.clientKey().equals(client) && removalDue.getAsBoolean()) {
            return keys().stream().filter(state::remove).count() > 0;
        }
        return false;
    }

    private List<Bytes> keys() {
        return IntStream.range(0, COUNT).mapToObj(key).toList();
    }
}
