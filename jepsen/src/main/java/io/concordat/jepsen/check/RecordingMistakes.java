package io.concordat.jepsen.check;

import io.concordat.jepsen.check.internal.Quotations;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds what is odd about the invalid history of a register. A note states a fact, and never excuses the system. */
final class RecordingMistakes {
    private RecordingMistakes() {}

    private record Stored(@Nullable Object key, @Nullable Object value) {
        static Stored by(Operation update) {
            return new Stored(update.key(), WrittenValues.written(update, update.argument()));
        }
    }

    /** One note for each kind of mistake. */
    static List<String> in(
            List<Operation> operations,
            List<Operation> failed,
            Object initial,
            boolean valuesInResults,
            Quotations quotations) {
        List<String> notes = new ArrayList<>();
        readOfFailedUpdate(operations, failed, initial)
                .ifPresent(read -> notes.add("only operations that ended with :fail wrote the value of "
                        + quotations.withPlace(read) + ", so a write that was reported as failed took effect"));
        operations.stream()
                .filter(o -> isRead(o) && o.key() == null && o.argument() != null)
                .filter(o -> o.result() instanceof List<?> pair && pair.size() == 2)
                .filter(o -> Objects.equals(o.argument(), o.element(o.result(), 0)))
                .findFirst()
                .ifPresent(read -> notes.add("the value in the call of a read, such as "
                        + SafeText.excerpt(Edn.write(read.argument()))
                        + ", is not taken for a key; for several registers, call reads with [key nil]"));
        if (valuesInResults && operations.stream().anyMatch(o -> !o.completed() && !o.f().equals("read"))) {
            notes.add("the value that an update without an answer stored is unknown, since only results show it;"
                    + " the value of its call was used");
        }
        return notes;
    }

    private static Optional<Operation> readOfFailedUpdate(
            List<Operation> operations, List<Operation> failed, Object initial) {
        Set<Stored> refused = new HashSet<>();
        failed.forEach(o -> refused.add(Stored.by(o)));
        operations.forEach(o -> refused.remove(Stored.by(o)));
        return operations.stream()
                .filter(o -> isRead(o) && !initial.equals(o.result()))
                .filter(o -> refused.contains(new Stored(o.key(), o.result())))
                .findFirst();
    }

    private static boolean isRead(Operation o) {
        return o.f().equals("read") && o.result() != null;
    }
}
