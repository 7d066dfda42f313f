package io.concordat.jepsen.check;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds out where a history of registers records what was written. Knossos takes it from the result, so a client may
 * add a version there. Other tools put an acknowledgement or the previous value into the result. The reads tell which.
 */
final class WrittenValues {
    private WrittenValues() {}

    /** Whether reads return values from the results of updates, and none from their calls. */
    static boolean areInResults(List<Operation> operations, Object initial) {
        if (operations.stream().allMatch(o -> o.argument() == null || !resultDiffers(o))) {
            return false;
        }
        Set<Object> read = new HashSet<>();
        for (Operation o : operations) {
            if (o.f().equals("read") && o.result() != null) {
                read.add(o.result());
            }
        }
        // A stale read of a usual start proves nothing, although a result may hold it as the previous value.
        read.remove(initial);
        read.remove(0L);
        read.remove(HistoryBuilder.ABSENT);
        return operations.stream().noneMatch(o -> read.contains(written(o, o.argument())))
                && operations.stream().anyMatch(o -> read.contains(written(o, o.result())));
    }

    /** An update with its result as the argument; any other operation as it is. */
    static Operation fromResult(Operation o) {
        return resultDiffers(o)
                ? new Operation(o.id(), o.process(), o.f(), o.key(), o.result(), o.result(), true, o.interval())
                : o;
    }

    private static boolean resultDiffers(Operation o) {
        return written(o, o.result()) != null
                && !HistoryBuilder.ABSENT.equals(o.result())
                && !Objects.equals(o.argument(), o.result());
    }

    /** What an update stores, by its call or its result; null for a read. */
    static @Nullable Object written(Operation o, @Nullable Object value) {
        return switch (o.f()) {
            case "write" -> value;
            case "cas" -> value instanceof List<?> change && change.size() == 2 ? change.get(1) : null;
            default -> null;
        };
    }
}
