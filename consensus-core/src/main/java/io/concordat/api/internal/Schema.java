package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What one machine has made in {@code open}. Its parts register through the calling thread, because a program may wrap
 * the state that it passes to them. Confined to the thread that calls the machine.
 */
public final class Schema {
    private static final ThreadLocal<@Nullable Schema> OPENING = new ThreadLocal<>();

    public final OpenOutboxes outboxes = new OpenOutboxes();
    public final List<Part> parts = new ArrayList<>();
    /** The program's machines that these parts belong to. */
    public final List<StateMachine> machines = new ArrayList<>();
    /** Those of the timers that only run if the machine asks them. */
    public final List<Wiring> wirings = new ArrayList<>();

    // As the machine has declared them through StateSchema.
    public final Set<String> abandoned = new TreeSet<>();
    public final Set<String> converted = new TreeSet<>();
    public boolean hasEqualJdks;

    public Bytes heapPrefix = Bytes.EMPTY;

    /** A later version may make the parts of its superclass again, and then its own one counts. */
    private final Map<Name, Driven> duties = new LinkedHashMap<>();
    /** Only looked up. */
    private final Map<Name, Object> shared = new HashMap<>();

    private Wrapper wrapper = (callback, now, work) -> work.accept(now);
    private Supplier<String> machineVersion = () -> "";
    private @Nullable String version;

    private record Name(Class<?> kind, StatePlace place, String name) {}

    /** A machine that hosts another one, and must see the calls that the engine makes past it. */
    public interface Wrapper {
        /** @param callback whether this is a timer's callback, and not work that only the engine needs */
        void call(boolean callback, Expiry now, Consumer<Expiry> work);
    }

    public record Driven(Duty duty, Wrapper wrapper) {}

    /**
     * Entries that outlast a version of the machine.
     *
     * @param keys null if they have no codec, as {@code values}
     */
    public record Part(
            String kind, String name, KeyedState entries, @Nullable Codec<?> keys, @Nullable Codec<?> values) {}

    /** Whether anything has asked a queue of timers for its deadline. */
    public static final class Wiring {
        public final String name;
        public boolean asked;

        private Wiring(String name) {
            this.name = name;
        }
    }

    /** Has no effect outside {@code open}. */
    public static void declare(Part part) {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.parts.add(part);
        }
    }

    /** The program's machine gets this part of the heap. Its parts have the same keys there as in a store. */
    public static void beginsAt(KeyedState heap) {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.heapPrefix = StatePlace.of(heap).prefix();
        }
    }

    public static void hosts(StateMachine machine) {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.machines.add(machine);
        }
    }

    public static Wiring wiringOf(KeyedState timers, String name) {
        Schema schema = of(timers);
        if (schema == null) {
            return new Wiring(name);
        }
        return schema.shared(Wiring.class, timers, () -> {
            Wiring wiring = new Wiring(name);
            if (OPENING.get() != null) {
                schema.wirings.add(wiring);
            }
            return wiring;
        });
    }

    /** Collects the parts that {@code open} makes. */
    public Schema fill(Runnable open, Supplier<String> machineVersion) {
        Schema outer = OPENING.get();
        this.machineVersion = machineVersion;
        OPENING.set(this);
        try {
            open.run();
            return this;
        } finally {
            OPENING.set(outer);
        }
    }

    /** The duties that {@code open} adds run within {@code inner}. */
    public static void wrapping(Wrapper inner, Runnable open) {
        Schema schema = OPENING.get();
        if (schema == null) {
            open.run();
            return;
        }
        Wrapper outer = schema.wrapper;
        schema.wrapper =
                (callback, now, work) -> outer.call(callback, now, context -> inner.call(callback, context, work));
        try {
            open.run();
        } finally {
            schema.wrapper = outer;
        }
    }

    /** Null unless this thread is in the {@code open} of a machine that a node or a reader has called. */
    public static @Nullable Schema opening() {
        return OPENING.get();
    }

    /** The schema that is being made, or else that of the running machine that owns {@code state}. */
    public static @Nullable Schema of(KeyedState state) {
        Schema opening = OPENING.get();
        return opening == null && state instanceof WatchedState watched ? watched.schema() : opening;
    }

    /** Throws {@link IllegalStateException} if a running machine makes this {@code part} after its {@code open}. */
    public static void requireOpening(KeyedState state, String part) {
        if (OPENING.get() == null && of(state) != null) {
            throw new IllegalStateException(
                    "create " + part + " in open(), because only there the engine learns of it");
        }
    }

    /** The one object of its kind for these entries, so that all parts that are made on them can share it. */
    public <T> T shared(Class<T> kind, KeyedState entries, Supplier<T> first) {
        Name name = new Name(kind, StatePlace.of(entries), "");
        if (!shared.containsKey(name) && OPENING.get() == null) {
            // A machine may make a map for each command.
            return first.get();
        }
        return kind.cast(shared.computeIfAbsent(name, same -> first.get()));
    }

    public void add(KeyedState state, String name, Duty duty) {
        duties.put(new Name(duty.getClass(), StatePlace.of(state), name), new Driven(duty, wrapper));
    }

    /** In the order of their creation. */
    public List<Driven> duties() {
        return List.copyOf(duties.values());
    }

    /** That of the machine. */
    public String version() {
        if (version == null) {
            version = machineVersion.get();
        }
        return version;
    }
}
