package io.concordat.api.internal;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One running call of a machine's {@code open}, which fills a {@link Schema}. The parts find it through the calling
 * thread, because a program may wrap the state that it passes to them.
 */
public final class OpenCall {
    private static final ThreadLocal<@Nullable OpenCall> CURRENT = new ThreadLocal<>();

    private final Schema schema;
    private final List<Runnable> afterwards = new ArrayList<>();
    private Schema.Wrapper wrapper = (callback, now, work) -> work.accept(now);
    private Supplier<String> version;

    private OpenCall(Schema schema) {
        this.schema = schema;
        this.version = schema.version();
    }

    /** Collects the parts that {@code open} makes. */
    public static Schema fill(Schema schema, Runnable open) {
        OpenCall outer = CURRENT.get();
        OpenCall call = new OpenCall(schema);
        CURRENT.set(call);
        try {
            open.run();
            return schema;
        } finally {
            CURRENT.set(outer);
            call.afterwards.forEach(Runnable::run);
        }
    }

    /** Null unless this thread is in the {@code open} of a machine that a node or a reader has called. */
    public static @Nullable OpenCall current() {
        return CURRENT.get();
    }

    /** The schema that is being made, or else that of the running machine that owns {@code state}. */
    public static @Nullable Schema schemaOf(KeyedState state) {
        OpenCall call = CURRENT.get();
        return call != null ? call.schema : state instanceof WatchedState watched ? watched.schema() : null;
    }

    /** As {@link OldRevisionCall#isBefore}, but also right on a helper thread of the machine that owns the state. */
    public static boolean isBefore(int firstRevision, KeyedState state) {
        Schema schema = OldRevisionCall.current() == null ? schemaOf(state) : null;
        return schema == null ? OldRevisionCall.isBefore(firstRevision) : schema.revision() < firstRevision;
    }

    /** Throws {@link IllegalStateException} if a running machine makes this {@code part} after its {@code open}. */
    public static void require(KeyedState state, String part) {
        if (CURRENT.get() == null && schemaOf(state) != null) {
            throw new IllegalStateException(
                    "create " + part + " in open(), because only there the engine learns of it");
        }
    }

    /** Outside {@code open}, the part does not join the schema. */
    public static void declare(
            String kind, String name, KeyedState entries, @Nullable Codec<?> keys, @Nullable Codec<?> values) {
        OpenCall call = CURRENT.get();
        if (call != null) {
            call.schema.add(new Schema.Part(kind, name, entries, keys, values, call.version));
        } else if (kind.equals("map") && keys != null && values != null) {
            Schema running = schemaOf(entries);
            if (running != null) {
                running.creations().onLaterMap.created(name, entries, keys, values);
            }
        }
    }

    /** Has no effect outside {@code open}. */
    public static void declare(StoredValues values) {
        ifOpening(call -> call.schema.add(values));
    }

    /** As {@link Schema#shared} in {@code open}. Later calls only find what {@code open} has shared. */
    public static <T> T shared(Class<T> kind, KeyedState entries, Supplier<T> first) {
        Schema schema = schemaOf(entries);
        if (schema == null) {
            return first.get();
        }
        return CURRENT.get() == null ? schema.sharedOrNew(kind, entries, first) : schema.shared(kind, entries, first);
    }

    public static TimerWiring wiringOf(KeyedState timers, String name) {
        OpenCall call = CURRENT.get();
        return shared(
                TimerWiring.class, timers, () -> call == null ? new TimerWiring(name) : call.schema.newWiring(name));
    }

    /** A wrapper is about to open the program's machine, whose parts do not depend on what the wrapper has read. */
    public static void programOpens() {
        ifOpening(call -> call.schema.creations().forgetReads());
    }

    /** The program's machine gets this part of the heap. Its parts have the same keys there as in a store. */
    public static void beginsAt(KeyedState heap) {
        ifOpening(call -> call.schema.beginsAt(StatePlace.of(heap).prefix()));
    }

    /** It has no effect outside {@code open}, because a member that restarts would not know of it. */
    public static void declareOutbox(Consumer<OpenOutboxes> declaration) {
        ifOpening(call -> declaration.accept(call.schema.outboxes()));
    }

    private static void ifOpening(Consumer<OpenCall> action) {
        OpenCall call = CURRENT.get();
        if (call != null) {
            action.accept(call);
        }
    }

    /** The parts that {@code open} makes belong to this mounted machine, which has a version of its own. */
    public static void mounting(StateMachine machine, Runnable open) {
        OpenCall call = CURRENT.get();
        if (call == null) {
            open.run();
            return;
        }
        call.schema.add(machine);
        programOpens();
        Supplier<String> outer = call.version;
        call.version = machine::version;
        try {
            open.run();
        } finally {
            call.version = outer;
        }
    }

    /** The duties that {@code open} adds run within {@code inner}. */
    public static void wrapping(Schema.Wrapper inner, Runnable open) {
        OpenCall call = CURRENT.get();
        if (call == null) {
            open.run();
            return;
        }
        Schema.Wrapper outer = call.wrapper;
        call.wrapper =
                (callback, now, work) -> outer.call(callback, now, context -> inner.call(callback, context, work));
        try {
            open.run();
        } finally {
            call.wrapper = outer;
        }
    }

    public Schema schema() {
        return schema;
    }

    /** The version of the program's machine that is opening. It may depend on what {@code open} has yet to do. */
    public Supplier<String> version() {
        return version;
    }

    /** Runs {@code release} when {@code open} has ended, for what a part needs only until then. */
    public void afterwards(Runnable release) {
        afterwards.add(release);
    }

    public void add(KeyedState state, String name, Duty duty) {
        schema.add(state, name, new Schema.Driven(duty, wrapper));
    }

    public void add(KeyedState map, DeclaredIndex index) {
        schema.add(map, new Schema.DrivenIndex(index, wrapper));
    }
}
