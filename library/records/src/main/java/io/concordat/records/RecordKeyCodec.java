package io.concordat.records;

import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.List;
import java.util.SortedMap;

/**
 * Keys that sort as their values do, for {@link io.concordat.api.StateMap#sorted}. A record sorts by its first
 * component, then by its second, and so on.
 *
 * <pre>{@code
 * record Place(@Descending int priority, long number) {}
 * SortedStateMap<Place, String> ready = StateMap.sorted(state, "ready", RecordKeyCodec.of(Place.class), Codec.UTF8);
 * }</pre>
 *
 * <p>A key consists of primitives, their boxes, {@code String}, {@link Bytes}, enums, {@code UUID}, {@code Instant},
 * {@code Duration}, {@code LocalDate} and records. Each sorts as its {@code compareTo} does, and none may be null.
 *
 * <p>A key holds no names, so components may be renamed. Their types and their order cannot change while the state has
 * such keys, and an enum may get new constants only at its end.
 */
public final class RecordKeyCodec<K> implements KeyCodec<K> {
    private static final int USUAL_BYTES = 32;
    private static final PerClass<RecordKeyCodec<?>> CODECS = new PerClass<>(type -> new RecordKeyCodec<>(type));

    private final Class<?> type;
    private final KeyLayout layout;
    private final SortedMap<String, String> format;

    private RecordKeyCodec(Class<K> type) {
        this.type = type;
        this.layout = RecordLayout.of(type, type.getSimpleName(), List.of());
        this.format = KeyDescription.of(type);
    }

    /**
     * The codec of {@code type}.
     *
     * @throws IllegalArgumentException if a component has another type than those above; the message names it
     */
    @SuppressWarnings("unchecked") // Each codec is stored under its own type.
    public static <K> RecordKeyCodec<K> of(Class<K> type) {
        return (RecordKeyCodec<K>) CODECS.get(type);
    }

    /** Throws {@link IllegalArgumentException} if the key or one of its components is null. */
    @Override
    public Bytes encode(K key) {
        if (key == null) {
            throw new IllegalArgumentException("a key must be a " + type.getSimpleName() + ", not null");
        }
        ByteWriter out = new ByteWriter(USUAL_BYTES);
        layout.write(key, out, 0);
        return out.toBytes();
    }

    @Override
    @SuppressWarnings("unchecked") // The layout is that of K.
    public K decode(Bytes bytes) throws MalformedException {
        try {
            return (K) ByteReader.all(bytes, in -> layout.read(in, 0));
        } catch (MalformedException | RuntimeException e) {
            throw new MalformedException("not a " + type.getSimpleName() + ": " + e.getMessage());
        }
    }

    /**
     * The keys whose first components equal {@code leading}: {@code prefix(9)} is every {@code Place} of priority 9.
     *
     * @throws IllegalArgumentException if the keys are not records, or a value has another type than its component
     */
    @Override
    public KeyRange prefix(Object... leading) {
        if (!(layout instanceof RecordLayout record)) {
            throw new IllegalArgumentException("only records have components, but these keys are " + type.getName());
        }
        ByteWriter out = new ByteWriter(USUAL_BYTES);
        record.writeLeading(leading, out);
        return KeyRange.prefix(out.toBytes());
    }

    @Override
    public boolean isPrefixFree() {
        return true;
    }

    @Override
    public boolean acceptsTextBounds() {
        return false;
    }

    @Override
    public SortedMap<String, String> describeFormat() {
        return format;
    }
}
