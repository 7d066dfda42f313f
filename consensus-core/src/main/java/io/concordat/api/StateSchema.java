package io.concordat.api;

import io.concordat.api.internal.MapFamily;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The maps, timers, request ids and outboxes that {@link StateMachine#open} creates are the machine's schema. A new
 * version is refused if it would lose what the running one has stored, unless it declares its intent here. A
 * declaration changes no result, so adding one needs no new {@link StateMachine#version}.
 *
 * <pre>{@code StateSchema.of(state).abandons("drafts").converts("accounts", "1");}</pre>
 */
public final class StateSchema {
    private final Schema schema;
    private final Supplier<String> version;

    private final KeyedState state;

    private StateSchema(@Nullable OpenCall opening, KeyedState state) {
        this.state = state;
        this.schema = opening == null ? new Schema() : opening.schema();
        this.version = opening == null ? schema.version() : opening.version();
    }

    /** Call it in {@code open}, with the state that this gets. The declarations cover the parts within that state. */
    public static StateSchema of(KeyedState state) {
        OpenCall.require(state, "the declarations of StateSchema");
        return new StateSchema(OpenCall.current(), state);
    }

    /**
     * Declares the maps that this version creates outside {@code open}, such as one for each tenant. Their names begin
     * with {@code prefix}, which is the family's name in {@link #abandons} and {@link #converts}.
     */
    public StateSchema family(String prefix, Codec<?> values) {
        return declareFamily(prefix, Codec.UTF8, values);
    }

    /** As {@link #family(String, Codec)}, for the maps of {@link StateMap#sorted}. */
    public StateSchema family(String prefix, KeyCodec<?> keys, Codec<?> values) {
        return declareFamily(prefix, keys, values);
    }

    private StateSchema declareFamily(String prefix, Codec<?> keys, Codec<?> values) {
        if (Bytes.utf8(prefix).length() > MapFamily.LONGEST_NAME) {
            throw new IllegalArgumentException("a map's name has at most 127 bytes, so none begins with " + prefix);
        }
        Objects.requireNonNull(keys, "keys");
        Objects.requireNonNull(values, "values");
        schema.add(new MapFamily(prefix, state, keys, values, version));
        return this;
    }

    /** This version no longer creates the parts of this name in {@code open}. Their entries stay in the state. */
    public StateSchema abandons(String name) {
        schema.abandon(new Schema.Part("", name, state, null, null, () -> ""));
        return this;
    }

    /**
     * This version reads the part of this name with other codecs than it was written with, or with several, and its own
     * code sees to it that nothing is lost.
     *
     * @param from the version that has written it. An upgrade from another one is compared as usual
     */
    public StateSchema converts(String name, String from) {
        schema.convert(new Schema.Part("", name, state, null, null, () -> from));
        return this;
    }

    /**
     * Allows {@code ZoneId}, {@code ZonedDateTime} and {@code Currency} in records. Every member, and every later
     * replay of the log, must then run on a JDK with the same data for the zones and currencies in use. {@link Zone}
     * needs no such promise.
     */
    public StateSchema keepsJdksEqual() {
        schema.declareEqualJdks();
        return this;
    }
}
