package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.Expiry;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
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
 * What one machine has made in {@code open}. An {@link OpenCall} fills it. Confined to the thread that calls the
 * machine.
 */
public final class Schema {
    private final Host host;
    private final OpenOutboxes outboxes = new OpenOutboxes();
    private final UndoMistakes undoMistakes = new UndoMistakes();
    private final Creations creations = new Creations();
    private final List<Part> parts = new ArrayList<>();
    private final List<StateMachine> machines = new ArrayList<>();
    private final List<TimerWiring> wirings = new ArrayList<>();
    private final Set<String> mistakes = new LinkedHashSet<>();
    private final List<IndexKeys> indexKeys = new ArrayList<>();
    private final List<Part> abandoned = new ArrayList<>();
    private final List<Part> converted = new ArrayList<>();
    private final List<MapFamily> families = new ArrayList<>();
    /** A later version may make the parts of its superclass again, and then its own one counts. */
    private final Map<Name, Driven> duties = new LinkedHashMap<>();

    private final Map<Name, DrivenIndex> declaredIndexes = new LinkedHashMap<>();
    private final Map<StatePlace, StoredValues> otherValues = new LinkedHashMap<>();
    /** Only looked up. */
    private final Map<Name, Object> shared = new HashMap<>();

    private final IndexIds indexIds = new IndexIds(new TreeSet<>(), new TreeSet<>());
    private final Supplier<String> version;
    private final int revision;
    private Bytes heapPrefix;
    private boolean hasEqualJdks;
    private BooleanSupplier hasCache = () -> true;

    private record Name(Class<?> kind, StatePlace place, String name) {}

    /**
     * How the machine is called.
     *
     * @param heapPrefix where the keys of the machine begin in the heap
     * @param dropsWrites whether the writes of {@code open} are dropped afterwards, as at a restart and in a reader
     * @param stopsOnFailure whether the running call cannot be undone, so that an exception would stop the member
     */
    public record Host(Bytes heapPrefix, boolean dropsWrites, BooleanSupplier stopsOnFailure) {
        public static final Host WRITING = new Host(Bytes.EMPTY, false, () -> false);
        public static final Host READING = new Host(Bytes.EMPTY, true, () -> false);
    }

    /**
     * The ids of indexes, without their scopes.
     *
     * @param wrapped the ids of the indexes behind a program's wrapper of the state, which may stand for any scope
     */
    public record IndexIds(Set<Bytes> all, Set<Bytes> wrapped) {}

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

    /** An empty schema, for parts that no engine runs. */
    public Schema() {
        this(Host.WRITING, () -> "");
    }

    /** {@code version} is the machine's. It may depend on what {@code open} has yet to do. */
    public Schema(Host host, Supplier<String> version) {
        OldRevisionCall old = OldRevisionCall.current();
        this.host = host;
        this.version = version;
        this.revision = old == null ? Revisions.NEWEST : old.revision();
        this.heapPrefix = host.heapPrefix;
    }

    public Host host() {
        return host;
    }

    public Supplier<String> version() {
        return version;
    }

    /** The engine revision under which the machine was opened. */
    public int revision() {
        return revision;
    }

    /** Where the keys of the program's machine begin in the heap, behind those of any wrapper. */
    public Bytes heapPrefix() {
        return heapPrefix;
    }

    void beginsAt(Bytes prefix) {
        heapPrefix = prefix;
    }

    public OpenOutboxes outboxes() {
        return outboxes;
    }

    public UndoMistakes undoMistakes() {
        return undoMistakes;
    }

    public Creations creations() {
        return creations;
    }

    public IndexIds indexIds() {
        return indexIds;
    }

    public List<Part> parts() {
        return Collections.unmodifiableList(parts);
    }

    void add(Part part) {
        creations.created(parts.size());
        parts.add(part);
    }

    /** The program's machines that these parts belong to. */
    public List<StateMachine> machines() {
        return Collections.unmodifiableList(machines);
    }

    public void add(StateMachine machine) {
        machines.add(machine);
    }

    /** One for each queue of timers. */
    public List<TimerWiring> wirings() {
        return Collections.unmodifiableList(wirings);
    }

    TimerWiring newWiring(String name) {
        TimerWiring wiring = new TimerWiring(name);
        wirings.add(wiring);
        return wiring;
    }

    /** The mistakes that {@code open} has made while it read or converted entries. */
    public Set<String> mistakes() {
        return Collections.unmodifiableSet(mistakes);
    }

    public void addMistake(String mistake) {
        mistakes.add(mistake);
    }

    public List<IndexKeys> indexKeys() {
        return Collections.unmodifiableList(indexKeys);
    }

    public void add(IndexKeys keys) {
        indexKeys.add(keys);
    }

    /** What the machine has declared as abandoned, each for the parts within its entries. */
    public List<Part> abandoned() {
        return Collections.unmodifiableList(abandoned);
    }

    public void abandon(Part declared) {
        abandoned.add(declared);
    }

    /** What the machine has declared as converted, each for the parts within its entries. */
    public List<Part> converted() {
        return Collections.unmodifiableList(converted);
    }

    public void convert(Part declared) {
        converted.add(declared);
    }

    public List<MapFamily> families() {
        return Collections.unmodifiableList(families);
    }

    public void add(MapFamily family) {
        families.add(family);
    }

    /** The stored values that are not the plain values of one of the {@link #parts}. */
    Collection<StoredValues> otherValues() {
        return Collections.unmodifiableCollection(otherValues.values());
    }

    void add(StoredValues values) {
        otherValues.put(StatePlace.of(values.entries()), values);
    }

    public boolean hasEqualJdks() {
        return hasEqualJdks;
    }

    public void declareEqualJdks() {
        hasEqualJdks = true;
    }

    /** Whether a reply can depend on objects of the machine, so that a change of its reads says too little. */
    public boolean hasCache() {
        return hasCache.getAsBoolean();
    }

    public void findCacheWith(BooleanSupplier search) {
        hasCache = search;
    }

    /** The one object of its kind for these entries, so that all parts that are made on them can share it. */
    public <T> T shared(Class<T> kind, KeyedState entries, Supplier<T> first) {
        Name name = new Name(kind, StatePlace.of(entries), "");
        // The new object may share further ones.
        if (!shared.containsKey(name)) {
            shared.put(name, first.get());
        }
        return kind.cast(shared.get(name));
    }

    /** As {@link #shared}, but it keeps no new object, because a running machine may make a map for each command. */
    <T> T sharedOrNew(Class<T> kind, KeyedState entries, Supplier<T> other) {
        Object known = shared.get(new Name(kind, StatePlace.of(entries), ""));
        return known == null ? other.get() : kind.cast(known);
    }

    void add(KeyedState state, String name, Driven driven) {
        duties.put(new Name(driven.duty.getClass(), StatePlace.of(state), name), driven);
    }

    void add(KeyedState map, DrivenIndex driven) {
        declaredIndexes.put(new Name(DeclaredIndex.class, StatePlace.of(map), driven.index.shortName()), driven);
    }

    public List<DrivenIndex> declaredIndexes() {
        return List.copyOf(declaredIndexes.values());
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
}
