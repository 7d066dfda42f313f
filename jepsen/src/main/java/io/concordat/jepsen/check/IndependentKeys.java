package io.concordat.jepsen.check;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Recording;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes and splits the {@code [key value]} pairs of jepsen.independent. In a file they are plain vectors. */
final class IndependentKeys {
    /** Operations without an argument, for which {@code [key nil]} has no other meaning. */
    private static final Set<String> QUERIES = Set.of("read", "get", "peek", "deq", "dequeue", "pop", "drain");

    /** The models whose values are vectors of steps. */
    static final Set<String> TRANSACTIONS = Set.of("multi-register", "rw-register", "list-append");

    private IndependentKeys() {}

    /** Failed calls count: in some runs every read fails. */
    static Stream<Operation> calls(Recording recording) {
        return Stream.concat(recording.history().operations().stream(), recording.failed().stream());
    }

    static boolean detect(Recording recording, String model) {
        if (calls(recording).anyMatch(o -> o.key() != null)) {
            // Some clients repeat the key of the pair in :key.
            return calls(recording).allMatch(o -> o.key() == null || o.key().equals(key(o)))
                    && calls(recording).anyMatch(IndependentKeys::isKeyedQuery);
        }
        return calls(recording).anyMatch(IndependentKeys::isKeyedQuery)
                || calls(recording).allMatch(o -> fits(o, model));
    }

    private static boolean isKeyedQuery(Operation o) {
        return isPair(o.argument()) && QUERIES.contains(o.f()) && o.element(o.argument(), 1) == null;
    }

    private static boolean fits(Operation o, String model) {
        if (!isPair(o.argument()) || (isPair(o.result()) && !answersWithKey(o))) {
            return false;
        }
        Object value = o.element(o.argument(), 1);
        if (TRANSACTIONS.contains(model)) {
            // A transaction of two steps is a pair, too.
            return value instanceof List<?> steps && steps.stream().allMatch(step -> step instanceof List<?>);
        }
        if (o.f().equals("cas")) {
            return value instanceof List<?> change && change.size() == 2 && !isPair(key(o));
        }
        // Knossos copies the result of a read into its call. For a register, that pair may be the value.
        return !(QUERIES.contains(o.f()) && o.argument() != null && o.argument().equals(o.result()));
    }

    private static boolean isPair(@Nullable Object value) {
        return value instanceof List<?> list && list.size() == 2 && list.get(0) != null;
    }

    private static boolean answersWithKey(Operation o) {
        return Objects.equals(key(o), o.element(o.result(), 0));
    }

    /** Null when the call is not a pair. */
    static @Nullable Object key(Operation o) {
        return isPair(paired(o, o.argument())) ? o.element(o.argument(), 0) : null;
    }

    /** Some clients write a cas as {@code [key old new]}. */
    private static @Nullable Object paired(Operation o, @Nullable Object value) {
        return o.f().equals("cas") && value instanceof List<?> flat && flat.size() == 3
                ? Arrays.asList(flat.get(0), flat.subList(1, 3))
                : value;
    }

    static Operation split(Operation o) {
        Object key = key(o);
        if (key == null) {
            throw o.malformed("[key value] in every call, or --independent no");
        }
        // Some clients return the bare value.
        Object value = o.element(paired(o, o.argument()), 1);
        Object result = isPair(o.argument()) ? o.result() : paired(o, o.result());
        if (isPair(result) && !(o.f().equals("cas") && Objects.equals(result, value))) {
            if (!answersWithKey(o)) {
                throw o.malformed("the key of the call in the result");
            }
            result = o.element(result, 1);
        }
        Object object = o.key() == null || o.key().equals(key) ? key : List.of(o.key(), key);
        return new Operation(o.id(), o.process(), o.f(), object, value, result, o.completed(), o.interval());
    }
}
