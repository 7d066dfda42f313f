package io.concordat.jepsen.check;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.Operation.Interval;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.LockModels.Mutex;
import io.concordat.jepsen.model.internal.RegisterModels.MultiRegister;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rewrites the operations of one object, so that Knossos' models give them the meaning that ours do. */
final class KnossosOperations {
    private KnossosOperations() {}

    /** The time of each result is its index in {@code operations}, which identifies it in Knossos' answer. */
    static List<Operation> of(Model<?> model, List<Operation> operations) {
        Map<Long, Long> processes = new HashMap<>();
        long unused = 0;
        Set<Long> taken = operations.stream().map(Operation::process).collect(Collectors.toSet());
        List<Operation> all = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            Operation o = operations.get(i);
            // For Knossos every cas succeeds.
            if (o.f().equals("cas") && Register.DIFFERENT.equals(o.result())) {
                continue;
            }
            // Knossos needs small process numbers, and a process must not call again after an unknown outcome.
            long process = processes.getOrDefault(o.process(), o.process());
            if (process < 0 || process > Integer.MAX_VALUE) {
                while (!taken.add(unused)) {
                    unused++;
                }
                process = unused;
            }
            processes.put(o.process(), o.completed() ? process : -1);
            String f = function(model, o);
            // Knossos takes the value of an operation from its result.
            Object value = value(model, f, o);
            Interval interval = new Interval(o.called(), o.returned(), i, i);
            all.add(new Operation(o.id(), process, f, null, value, value, o.completed(), interval));
        }
        return all;
    }

    private static String function(Model<?> model, Operation o) {
        if (model instanceof QueueOrStack) {
            return List.of("add", "enq", "enqueue", "push").contains(o.f()) ? "enqueue" : "dequeue";
        }
        return model instanceof MultiRegister ? "txn" : o.f();
    }

    private static @Nullable Object value(Model<?> model, String f, Operation o) {
        return switch (f) {
            case "read", "dequeue" -> o.result();
            case "write" -> stored(o.argument() == null ? o.result() : o.argument());
            case "cas" -> List.of(stored(o.element(o.argument(), 0)), stored(o.element(o.argument(), 1)));
            case "txn" -> steps(o).stream().map(step -> step(o, step)).toList();
            default -> model instanceof Mutex ? null : o.argument();
        };
    }

    /** In Knossos a read of nil fits any value, so an empty register holds a keyword instead. */
    private static Object stored(@Nullable Object value) {
        return value == null ? HistoryBuilder.ABSENT : value;
    }

    private static List<?> steps(Operation o) {
        Object steps = o.result() instanceof List<?> ? o.result() : o.argument();
        return steps instanceof List<?> list ? list : List.of();
    }

    private static List<@Nullable Object> step(Operation o, @Nullable Object step) {
        boolean writes = List.of("w", "write", ":w", ":write").contains(String.valueOf(o.element(step, 0)));
        Object value = o.element(step, 2);
        return writes
                ? Arrays.asList(Keyword.of("write"), o.element(step, 1), stored(value))
                : Arrays.asList(Keyword.of("read"), o.element(step, 1), o.completed() ? value : null);
    }

    /** Knossos has no default, so every register that occurs needs a value. */
    static Map<Object, Object> initialValues(MultiRegister model, List<Operation> operations) {
        Map<Object, Object> values = new LinkedHashMap<>();
        for (Operation o : operations) {
            for (Object step : steps(o)) {
                Object key = o.present(o.element(step, 1));
                values.put(key, model.initial().getOrDefault(key, model.otherwise()));
            }
        }
        return values;
    }
}
