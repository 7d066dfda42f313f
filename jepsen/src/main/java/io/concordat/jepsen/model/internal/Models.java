package io.concordat.jepsen.model.internal;

import io.concordat.jepsen.history.EdnReader;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.model.Model;
import io.concordat.jepsen.model.internal.CollectionModels.ElementSet;
import io.concordat.jepsen.model.internal.CollectionModels.QueueOrStack;
import io.concordat.jepsen.model.internal.LockModels.Mutex;
import io.concordat.jepsen.model.internal.LockModels.OwnedMutex;
import io.concordat.jepsen.model.internal.LockModels.ReadWriteLock;
import io.concordat.jepsen.model.internal.LockModels.Semaphore;
import io.concordat.jepsen.model.internal.RegisterModels.KeyValue;
import io.concordat.jepsen.model.internal.RegisterModels.MultiRegister;
import io.concordat.jepsen.model.internal.RegisterModels.Register;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The models by name. */
public final class Models {
    public static final List<String> NAMES = List.of(
            "register",
            "cas-register",
            "multi-register",
            "kv",
            "counter",
            "bounded-counter",
            "mutex",
            "owner-mutex",
            "fenced-mutex",
            "rw-lock",
            "semaphore",
            "limiter",
            "fifo-queue",
            "stack",
            "set",
            "list-append",
            "rw-register",
            "bank",
            "strict-bank",
            "broadcast");

    private static final Set<String> ONE_START =
            Set.of("owner-mutex", "fenced-mutex", "rw-lock", "fifo-queue", "stack", "list-append", "broadcast");

    private Models() {}

    /**
     * @param notation decides the value a register begins with: 0, but none in log lines
     * @param initial EDN: a register's or counter's value, a multi-register's map, a semaphore's number of permits, a
     *     set; {:value v :min a :max b} of a bounded counter, {:burst b :per-token-nanos n} of a limiter,
     *     {:total t :negative-balances? b :accounts [a b]} of a bank; null for the usual one
     * @throws MalformedHistoryException when there is no such model, or it cannot begin so
     */
    public static Model<?> named(String name, Notation notation, @Nullable String initial) {
        if (initial != null && ONE_START.contains(name)) {
            throw new MalformedHistoryException("a " + name + " begins in one state only, without --initial");
        }
        Object value = initial == null ? null : parsed(initial);
        return switch (name) {
            case "register", "cas-register" -> {
                boolean absent = initial == null ? notation == Notation.LOG : value == null;
                Object first = absent ? HistoryBuilder.ABSENT : value == null ? (Object) 0L : value;
                yield new Register(first, name.equals("cas-register"));
            }
            case "multi-register" -> multi(initial != null && value == null ? HistoryBuilder.ABSENT : value);
            case "kv" -> new KeyValue(value == null ? "" : String.valueOf(value));
            case "counter" -> Counter.from(initial == null ? 0 : number(value));
            case "bounded-counter" -> {
                Start start = new Start(value instanceof Long ? Map.of(Keyword.of("value"), value) : value);
                start.allows("value", "min", "max");
                yield new Counter(start.field("value", 0), start.field("min", 0), start.field("max", Long.MAX_VALUE));
            }
            case "mutex" -> new Mutex(initial != null && held(value));
            case "owner-mutex" -> new OwnedMutex(false);
            case "fenced-mutex" -> new OwnedMutex(true);
            case "rw-lock" -> new ReadWriteLock();
            case "semaphore" -> new Semaphore(initial == null ? 1 : number(value));
            case "limiter" -> {
                Start start = new Start(value);
                start.allows("burst", "per-token-nanos");
                yield new Limiter(start.field("burst", 1), start.field("per-token-nanos", 0));
            }
            case "fifo-queue" -> new QueueOrStack(true);
            case "stack" -> new QueueOrStack(false);
            case "set" -> new ElementSet(elements(value));
            case "broadcast" -> new Broadcast();
            case "list-append" -> Transactions.listAppend();
            case "rw-register" -> Transactions.registers(value == null ? HistoryBuilder.ABSENT : value);
            case "bank", "strict-bank" -> {
                Start start = new Start(value instanceof Number ? Map.of(Keyword.of("total"), value) : value);
                start.allows("total", "negative-balances?", "accounts");
                Object total = start.find("total");
                Object accounts = start.find("accounts");
                yield new Bank(
                        total == null ? null : Bank.amount(total).orElseThrow(() -> begins("a number", total)),
                        accounts == null
                                ? null
                                : elements(accounts).stream().map(Bank::account).collect(Collectors.toSet()),
                        start.flag("negative-balances?"),
                        name.equals("strict-bank"));
            }
            default -> throw new MalformedHistoryException("there is no model '" + name + "'; there are " + NAMES);
        };
    }

    private static @Nullable Object parsed(String text) {
        try {
            return EdnReader.parse(text);
        } catch (io.concordat.jepsen.history.internal.Edn.EdnException e) {
            throw new MalformedHistoryException("'" + text + "' is no initial value: " + e.getMessage());
        }
    }

    private static Model<?> multi(@Nullable Object value) {
        Map<Object, Object> known = new LinkedHashMap<>();
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, first) -> {
                if (key == null) {
                    throw begins("keys other than nil", value);
                }
                known.put(key, first == null ? HistoryBuilder.ABSENT : first);
            });
        }
        return new MultiRegister(known, value == null || value instanceof Map<?, ?> ? 0L : value);
    }

    private static boolean held(@Nullable Object value) {
        return switch (String.valueOf(value instanceof Keyword keyword ? keyword.name() : value)) {
            case "held", "true" -> true;
            case "free", "false" -> false;
            default -> throw begins("free or held", value);
        };
    }

    private static Set<Object> elements(@Nullable Object value) {
        if (value == null) {
            return Set.of();
        }
        if (value instanceof Collection<?> all && all.stream().allMatch(Objects::nonNull)) {
            return new HashSet<>(all);
        }
        throw begins("a set", value);
    }

    private static long number(@Nullable Object value) {
        if (value instanceof Long number) {
            return number;
        }
        throw begins("a number", value);
    }

    private static MalformedHistoryException begins(String expected, @Nullable Object value) {
        return new MalformedHistoryException("expected " + expected + " to begin with, not " + Edn.write(value));
    }

    /** A map of numbers by name; null for the usual ones. */
    private record Start(@Nullable Object value) {
        void allows(String... names) {
            List<Keyword> known = Arrays.stream(names).map(Keyword::of).toList();
            boolean understood = value == null || value instanceof Map<?, ?> map && known.containsAll(map.keySet());
            if (!understood) {
                throw begins("a map with keys of " + Edn.write(known), value);
            }
        }

        @Nullable
        Object find(String name) {
            return value instanceof Map<?, ?> map ? map.get(Keyword.of(name)) : null;
        }

        boolean flag(String name) {
            Object found = find(name);
            if (found != null && !(found instanceof Boolean)) {
                throw begins("true or false as :" + name, found);
            }
            return Boolean.TRUE.equals(found);
        }

        long field(String name, long otherwise) {
            Object found = find(name);
            return found == null ? otherwise : number(found);
        }
    }
}
