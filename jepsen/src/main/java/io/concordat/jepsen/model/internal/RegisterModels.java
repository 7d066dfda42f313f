package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.Model;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Registers: one, several that change together, and strings by key. */
public final class RegisterModels {
    private RegisterModels() {}

    /** To write nil empties a register. */
    private static Object stored(@Nullable Object value) {
        return value == null ? HistoryBuilder.ABSENT : value;
    }

    /**
     * {@code read} v, {@code write} v and, where allowed, {@code cas} [old new]. A read without a result fits any
     * value. A cas that is answered :different has found another value than the old one.
     */
    public record Register(Object initial, boolean cas) implements Model<Object> {
        public static final Keyword DIFFERENT = Keyword.of("different");

        @Override
        public @Nullable Object step(Object state, Operation operation) {
            switch (operation.f()) {
                case "read" -> {
                    return operation.result() == null || operation.result().equals(state) ? state : null;
                }
                case "write" -> {
                    // A client that chooses the value itself reports it in the result only.
                    return stored(operation.argument() == null ? operation.result() : operation.argument());
                }
                case "cas" -> {
                    if (cas) {
                        Object old = operation.element(operation.argument(), 0);
                        boolean fits = state.equals(stored(old));
                        if (DIFFERENT.equals(operation.result())) {
                            return fits ? null : state;
                        }
                        return fits ? stored(operation.element(operation.argument(), 1)) : null;
                    }
                }
                default -> {}
            }
            throw operation.unknownTo(cas ? "cas-register" : "register");
        }

        @Override
        public void examine(Operation operation) {
            if (operation.f().equals("cas")) {
                operation.examineAnswer();
            }
        }

        @Override
        public boolean readOnly(Operation operation) {
            return operation.f().equals("read") || DIFFERENT.equals(operation.result());
        }

        @Override
        public @Nullable Object effect(Operation operation) {
            return readOnly(operation) || operation.argument() == null
                    ? null
                    : List.of(operation.f(), operation.argument());
        }
    }

    /**
     * Several registers, changed together by {@code txn}: a list of [:read key value-or-nil] and [:write key value].
     * Registers not mentioned by {@code initial} begin with {@code otherwise}.
     */
    public record MultiRegister(Map<Object, Object> initial, Object otherwise) implements Model<Map<Object, Object>> {
        /** Some workloads name a transaction after what it does. */
        private static final Set<String> NAMES = Set.of("txn", "read", "write");

        public MultiRegister {
            initial = Map.copyOf(initial);
        }

        @Override
        public @Nullable Map<Object, Object> step(Map<Object, Object> state, Operation operation) {
            Map<Object, Object> next = state;
            for (Object part : parts(operation)) {
                Object key = operation.present(operation.element(part, 1));
                Object value = operation.element(part, 2);
                if (writes(operation, part)) {
                    if (next == state) {
                        next = new LinkedHashMap<>(state);
                    }
                    next.put(key, stored(value));
                } else if (operation.completed() && value != null && !value.equals(next.getOrDefault(key, otherwise))) {
                    return null;
                }
            }
            return next;
        }

        @Override
        public void examine(Operation operation) {
            for (Object part : parts(operation)) {
                boolean unused = writes(operation, part);
            }
        }

        @Override
        public boolean readOnly(Operation operation) {
            return parts(operation).stream().noneMatch(part -> writes(operation, part));
        }

        private static List<?> parts(Operation operation) {
            boolean answered =
                    operation.completed() && !stored(operation.result()).equals(HistoryBuilder.ABSENT);
            Object value = answered ? operation.result() : operation.argument();
            if (NAMES.contains(operation.f()) && value instanceof List<?> list) {
                return list;
            }
            throw operation.unknownTo("multi-register");
        }

        private static boolean writes(Operation operation, @Nullable Object part) {
            Object what = operation.element(part, 0);
            String name = what instanceof Keyword keyword ? keyword.name() : String.valueOf(what);
            return switch (name) {
                case "read", "r" -> false;
                case "write", "w" -> true;
                default -> throw operation.malformed("[:read k v] or [:write k v]");
            };
        }
    }

    /** One string under each key: {@code get}, {@code put} and {@code append}. */
    public record KeyValue(String initial) implements Model<String> {
        @Override
        public @Nullable String step(String state, Operation operation) {
            return switch (operation.f()) {
                case "get" ->
                    operation.result() == null || text(operation.result()).equals(state) ? state : null;
                case "put" -> text(stored(operation.argument()));
                case "append" -> state + text(operation.present(operation.argument()));
                default -> throw operation.unknownTo("kv");
            };
        }

        @Override
        public boolean readOnly(Operation operation) {
            return operation.f().equals("get");
        }

        @Override
        public @Nullable Object effect(Operation operation) {
            return readOnly(operation) || operation.argument() == null
                    ? null
                    : List.of(operation.f(), operation.argument());
        }

        private static String text(Object value) {
            return value.equals(HistoryBuilder.ABSENT) ? "" : value.toString();
        }
    }
}
