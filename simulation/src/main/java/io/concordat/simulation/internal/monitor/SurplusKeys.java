package io.concordat.simulation.internal.monitor;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Keys that one replica adds and later removes, as if a command had failed at the others. Afterwards the contents are
 * equal again, but the trees have different shapes, which only the state hash shows.
 */
final class SurplusKeys {
    /** Enough to split a leaf several times. */
    private static final int COUNT = 48;

    private final BooleanSupplier removalDue;
    private Bytes client = Bytes.EMPTY;
    private long addedAt;

    SurplusKeys(BooleanSupplier removalDue) {
        this.removalDue = removalDue;
    }

    /** Returns whether this command has removed them. One client does both, because the state counts each one's use. */
    boolean addOrRemove(KeyedState state, Command command) {
        if (addedAt == 0) {
            addedAt = command.index();
            client = command.clientKey();
            keys().forEach(key -> state.put(key, key));
        } else if (command.index() > addedAt && command.clientKey().equals(client) && removalDue.getAsBoolean()) {
            return keys().stream().filter(state::remove).count() > 0;
        }
        return false;
    }

    private static List<Bytes> keys() {
        return IntStream.range(0, COUNT)
                .mapToObj(number -> Bytes.utf8("last surplus " + number))
                .toList();
    }
}
