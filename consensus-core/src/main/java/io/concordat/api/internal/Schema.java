package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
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
    public final UndoMistakes undoMistakes = new UndoMistakes();
    public final List<Part> parts = new ArrayList<>();
    public final Creations creations = new Creations();
    /** The program's machines that these parts belong to. */
    public final List<StateMachine> machines = new ArrayList<>();
    /** The wirings of the timers that only run if the machine asks them. */
    public final List<Wiring> wirings = new ArrayList<>();

    /** The mistakes that {@code open} has made while it read or converted entries. */
    public final Set<String> mistakes = new LinkedHashSet<>();

    /** The ids of all its indexes, without their scopes. */
    public final Set<Bytes> indexes = new TreeSet<>();
    /** The ids of the indexes behind a program's wrapper of the state, which may stand for any scope. */
    public final Set<Bytes> wrappedIndexes = new TreeSet<>();

    public final List<IndexKeys> indexKeys = new ArrayList<>();

    // As the machine has declared them through StateSchema, each for the parts within its entries.
    public final List<Part> abandoned = new ArrayList<>();
    public final List<Part> converted = new ArrayList<>();
    public final List<MapFamily> families = new ArrayList<>();
    public boolean hasEqualJdks;

    public Bytes heapPrefix = Bytes.EMPTY;

    /** Whether the writes of {@code open} are dropped afterwards, as at a restart and in a reader. */
    public boolean dropsWrites;

    /** Whether the running call cannot be undone, so that an exception would stop the member. */
    public BooleanSupplier stopsOnFailure = () -> false;
    /** Whether a reply can depend on objects of the machine, so that a change of its reads says too little. */
    public BooleanSupplier hasCache = () -> true;

    private int revision = Revisions.NEWEST;
    private final List<Runnable> afterOpen = new ArrayList<>();

    /** A later version may make the parts of its superclass again, and then its own one counts. */
    private final Map<Name, Driven> duties = new LinkedHashMap<>();

    private final Map<Name, DrivenIndex> declaredIndexes = new LinkedHashMap<>();
    /** The stored values that are not the plain values of one of the {@link #parts}. */
    final Map<StatePlace, StoredValues> otherValues = new LinkedHashMap<>();
    /** Only looked up. */
    private final Map<Name, Object> shared = new HashMap<>();

    private Wrapper wrapper = (callback, now, work) -> work.accept(now);
    private Supplier<String> machineVersion = () -> "";

    private record Name(Class<?> kind, StatePlace place, String name) {}

    /** A machine that hosts another one, and must see the calls that the engine makes past it. */
    public interface Wrapper {
        /** @param callback whether this is a timer's callback, and not work that only the engine needs */
        void call(boolean callback, Expiry now, Consumer<Expiry> work);
    }

    public record Driven(Duty duty, Wrapper wrapper) {}

    public record DrivenIndex(DeclaredIndex index, Wrapper wrapper) {}

    /**
     * Entries that outlast a version of the machine.
     *
     * @param keys null if they have no codec, as {@code values}
     * @param version the version of its machine; in a declaration, the one that it is about
     */
    public record Part(
            String kind,
            String name,
            KeyedState entries,
            @Nullable Codec<?> keys,
            @Nullable Codec<?> values,
            Supplier<String> version) {}

    /** What the entries of an index are made of. */
    public record IndexKeys(
            String name, KeyedState entries, Codec<?> keys, boolean unique, Codec<?> rows, Supplier<String> version) {}

    /** Whether anything has asked a queue of timers for its deadline. */
    public static final class Wiring {
        public final String name;
        public boolean asked;

        private Wiring(String name) {
            this.name = name;
        }
    }

    /** Outside {@code open}, the part does not join the schema. */
    public static void declare(
            String kind, String name, KeyedState entries, @Nullable Codec<?> keys, @Nullable Codec<?> values) {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.creations.created(schema.parts.size());
            schema.parts.add(new Part(kind, name, entries, keys, values, schema.machineVersion));
        } else if (kind.equals("map") && keys != null && values != null) {
            Schema running = of(entries);
            if (running != null) {
                running.creations.onLaterMap.created(name, entries, keys, values);
            }
        }
    }

    /** A wrapper is about to open the program's machine, whose parts do not depend on what the wrapper has read. */
    public static void programOpens() {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.creations.forgetReads();
        }
    }

    /** The program's machine gets this part of the heap. Its parts have the same keys there as in a store. */
    public static void beginsAt(KeyedState heap) {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.heapPrefix = StatePlace.of(heap).prefix();
        }
    }

    /** The parts that {@code open} makes belong to this mounted machine, which has a version of its own. */
    public static void mounting(StateMachine machine, Runnable open) {
        Schema schema = OPENING.get();
        if (schema == null) {
            open.run();
            return;
        }
        schema.machines.add(machine);
        programOpens();
        Supplier<String> outer = schema.machineVersion;
        schema.machineVersion = machine::version;
        try {
            open.run();
        } finally {
            schema.machineVersion = outer;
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
        OldRevisionCall old = OldRevisionCall.current();
        this.revision = old == null ? Revisions.NEWEST : old.revision();
        OPENING.set(this);
        try {
            open.run();
            return this;
        } finally {
            OPENING.set(outer);
            afterOpen.forEach(Runnable::run);
            afterOpen.clear();
        }
    }

    /** Runs {@code release} when {@code open} has ended, for what a part needs only until then. */
    public void afterOpen(Runnable release) {
        afterOpen.add(release);
    }

    /** The engine revision under which the machine was opened. */
    public int revision() {
        return revision;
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

    /** As {@link OldRevisionCall#isBefore}, but also right on a helper thread of the machine that owns the state. */
    public static boolean isBefore(int firstRevision, KeyedState state) {
        Schema schema = OldRevisionCall.current() == null ? of(state) : null;
        return schema == null ? OldRevisionCall.isBefore(firstRevision) : schema.revision < firstRevision;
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
        // The new object may share further ones.
        if (!shared.containsKey(name)) {
            shared.put(name, first.get());
        }
        return kind.cast(shared.get(name));
    }

    public void add(KeyedState state, String name, Duty duty) {
        duties.put(new Name(duty.getClass(), StatePlace.of(state), name), new Driven(duty, wrapper));
    }

    public void add(KeyedState map, DeclaredIndex index) {
        declaredIndexes.put(
                new Name(DeclaredIndex.class, StatePlace.of(map), index.shortName()), new DrivenIndex(index, wrapper));
    }

    public List<DrivenIndex> declaredIndexes() {
        return List.copyOf(declaredIndexes.values());
    }

    /** Has no effect outside {@code open}. */
    public static void declare(StoredValues values) {
        Schema schema = OPENING.get();
        if (schema != null) {
            schema.otherValues.put(StatePlace.of(values.entries()), values);
        }
    }

    /** In the order of their creation, by names that every machine of this version gives them. */
    public Map<String, Driven> duties() {
        Map<String, Driven> named = new LinkedHashMap<>();
        duties.forEach((name, driven) -> {
            String id = name.kind.getName() + " " + name.place.prefix().toHex() + " " + name.name;
            // The heap, a store and a program's wrappers may have equal prefixes.
            while (named.putIfAbsent(id, driven) != null) {
                id += "\0";
            }
        });
        return named;
    }

    /** The version of the program's machine that is opening. It may depend on what {@code open} has yet to do. */
    public Supplier<String> version() {
        return machineVersion;
    }
}
