package io.concordat.acceptance.changes;

import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Named series of entries, whose values follow from their keys. A request is {@code NAME FROM TO}. As a command it
 * writes those entries, and as a query it counts those that are intact.
 * The command {@code note=TEXT} replaces one text.
 */
public final class Series implements StateMachine {
    private static final int VALUE_BYTES = 500;

    /** Numbers of equal length sort in their order. */
    private static final int FIRST_NUMBER = 1_000_000_000;

    @SuppressWarnings("NullAway.Init") // open() is called first
    private KeyedState state;

    @Override
    public void open(KeyedState opened) {
        state = opened;
    }

    @Override
    public Bytes apply(Command command) {
        if (command.bytes().toUtf8().startsWith("note=")) {
            state.put(Bytes.utf8("note"), command.bytes());
        } else {
            keys(command.bytes()).forEach(key -> state.put(Bytes.utf8(key), value(key)));
        }
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Query query) {
        return Bytes.utf8(Long.toString(keys(query.bytes()).stream()
                .filter(key -> value(key).equals(state.get(Bytes.utf8(key))))
                .count()));
    }

    private static List<String> keys(Bytes request) {
        String[] words = request.toUtf8().split(" ", -1);
        return IntStream.range(Integer.parseInt(words[1]), Integer.parseInt(words[2]))
                .mapToObj(i -> words[0] + "/" + (FIRST_NUMBER + i))
                .toList();
    }

    private static Bytes value(String key) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(key.hashCode()).nextBytes(value);
        return Bytes.wrap(value);
    }
}
