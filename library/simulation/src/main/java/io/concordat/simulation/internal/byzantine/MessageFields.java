package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.change.Configuration;
import io.concordat.change.internal.Change;
import io.concordat.crypto.Signer;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.transport.Frame;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The fields of any message, found by reflection, so that a new field is attacked without being named anywhere.
 * Messages are records or Protobuf messages. A field inside another one has a path, such as
 * {@code ViewChange.prepared.proposal.view}.
 */
final class MessageFields {
    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return Shape.of(type);
        }
    };

    private final RandomSource random;
    private final Sealing sealing;
    private final List<Field> found = new ArrayList<>();

    private MessageFields(RandomSource random, Sealing sealing) {
        this.random = random;
        this.sealing = sealing;
    }

    /**
     * One field of one message.
     *
     * @param omittable whether the message may lack it
     * @param elements the type of its elements, if it is a list
     * @param change returns the whole message with another value here; null when no such message can be built
     */
    record Field(
            String path,
            boolean omittable,
            @Nullable Type elements,
            @Nullable Object value,
            UnaryOperator<@Nullable Object> change) {
        Class<?> type() {
            return value instanceof List
                    ? List.class
                    : value == null || value instanceof Record ? Record.class : value.getClass();
        }

        String name() {
            return path.substring(path.lastIndexOf('.') + 1);
        }
    }

    /** Makes digests and signatures fit a record in which {@code changed} has another value. */
    interface Sealing {
        Sealing NONE = (record, changed) -> record;

        Object seal(Object record, String changed);
    }

    /** The contents of a batch, as if it were a record. */
    private record BatchContents(long index, long proposedNanos, long wallMillis, List<Bundle> bundles) {
        Batch batch() {
            return Batch.of(index, proposedNanos, wallMillis, bundles);
        }
    }

    /** A frame between a client and a node. Its fields are named after the type of its header. */
    record Framed(Frame.Kind frameKind, int frameGroup, Object header, Object payload) {}

    /** Commands are only replaced as a whole: the model of the machine under test must be able to read them. */
    private static final class Commands {
        private final Bytes encoded;

        Commands(Bytes encoded) {
            this.encoded = encoded;
        }
    }

    /** The fields of a bundle in the order of their encoding. A test compares the two encodings. */
    record BundleContents(
            Bundle.Kind kind,
            Bytes cluster,
            int group,
            Bytes session,
            Bytes clientKey,
            long firstNumber,
            int count,
            long repliesAcknowledged,
            long eventsAcknowledged,
            Hash payloadDigest,
            Bytes signature,
            Object payload) {
        private static final Bytes DOMAIN = Bytes.utf8("concordat/bundle/1\n");

        static BundleContents of(Bundle bundle) {
            return new BundleContents(
                    bundle.kind(),
                    bundle.cluster(),
                    bundle.group(),
                    bundle.session(),
                    bundle.clientKey(),
                    bundle.firstNumber(),
                    bundle.count(),
                    bundle.repliesAcknowledged(),
                    bundle.eventsAcknowledged(),
                    Hash.of(bundle.payload()),
                    bundle.signature(),
                    payload(bundle));
        }

        private static Object payload(Bundle bundle) {
            try {
                if (bundle.isChange()) {
                    return ByteReader.all(bundle.payload(), Change::decode);
                }
            } catch (MalformedException e) {
                return bundle.payload(); // the payload of another attack; it goes on as an ordinary END
            }
            return bundle.kind() == Bundle.Kind.COMMANDS ? new Commands(bundle.payload()) : bundle.payload();
        }

        /** Makes key, digest and signature those of {@code client}, except the one that was {@code changed}. */
        BundleContents sealed(Signer client, String changed) {
            Bytes key = changed.equals("clientKey") ? clientKey : client.publicKey();
            Hash digest = changed.equals("payloadDigest") ? payloadDigest : Hash.of(content());
            return changed.equals("signature")
                    ? this
                    : new BundleContents(
                            kind,
                            cluster,
                            group,
                            session,
                            key,
                            firstNumber,
                            count,
                            repliesAcknowledged,
                            eventsAcknowledged,
                            digest,
                            client.sign(Bytes.concat(DOMAIN, header(key, digest))),
                            payload);
        }

        private Bytes content() {
            if (payload instanceof Change change) {
                return change.encode();
            }
            return payload instanceof Commands commands ? commands.encoded : (Bytes) payload;
        }

        private Bytes header(Bytes key, Hash digest) {
            return new ByteWriter(256)
                    .u8(payload instanceof Change ? 2 : 1)
                    .u8(kind.ordinal())
                    .raw(cluster)
                    .u32(group)
                    .raw(session)
                    .raw(key)
                    .u64(firstNumber)
                    .u32(count)
                    .u64(repliesAcknowledged)
                    .u64(eventsAcknowledged)
                    .u32(content().length())
                    .raw(digest.bytes())
                    .toBytes();
        }

        Bytes encoded() {
            return new ByteWriter(256)
                    .sized(header(clientKey, payloadDigest))
                    .sized(signature)
                    .sized(content())
                    .toBytes();
        }
    }

    /** The name of a message, with which the paths of its fields begin. */
    static String name(Object message) {
        return (message instanceof Framed framed ? framed.header : message)
                .getClass()
                .getSimpleName();
    }

    /** {@code random} chooses one element of each list. */
    static List<Field> of(Object message, RandomSource random, Sealing sealing) {
        MessageFields fields = new MessageFields(random, sealing);
        fields.descend(name(message), message, changed -> changed);
        return fields.found;
    }

    private void descend(String path, @Nullable Object value, UnaryOperator<@Nullable Object> rebuild) {
        if (value instanceof Batch batch) {
            BatchContents contents =
                    new BatchContents(batch.index(), batch.proposedNanos(), batch.wallMillis(), batch.bundles());
            record(path, contents, other -> rebuild.apply(((BatchContents) other).batch()));
        } else if (value instanceof Bundle bundle) {
            record(path, BundleContents.of(bundle), other -> {
                try {
                    return rebuild.apply(Bundle.decode(((BundleContents) other).encoded(), EpochRecords.ANY_SIZE));
                } catch (MalformedException e) {
                    return null;
                }
            });
        } else if (value instanceof Configuration configuration) {
            record(path, ConfigurationContents.of(configuration), other -> {
                Configuration changed = ((ConfigurationContents) other).configuration();
                return changed == null ? null : rebuild.apply(changed);
            });
        } else if (value instanceof com.google.protobuf.Message message) {
            protobuf(path, message, rebuild);
        } else if (value instanceof List<?> list && !list.isEmpty()) {
            int at = random.below(list.size());
            descend(path, list.get(at), other -> {
                List<@Nullable Object> changed = new ArrayList<>(list);
                changed.set(at, other);
                return rebuild.apply(changed);
            });
        } else if (value instanceof Record && !(value instanceof Hash)) {
            record(path, value, rebuild);
        }
    }

    private void record(String path, Object value, UnaryOperator<@Nullable Object> rebuild) {
        Shape shape = SHAPES.get(value.getClass());
        @Nullable Object[] values = shape.values(value);
        for (int i = 0; i < values.length; i++) {
            int at = i;
            String name = shape.components[i].getName();
            UnaryOperator<@Nullable Object> change = other -> {
                @Nullable Object[] changed = values.clone();
                changed[at] = other;
                Object built = shape.build(changed);
                return built == null ? null : rebuild.apply(sealing.seal(built, name));
            };
            if (value instanceof Framed && name.equals("header")) {
                descend(path, values[i], change);
                continue;
            }
            Object attacked = Placeholders.filled(values[i], shape.components[i].getGenericType());
            if (attacked instanceof Map<?, ?> map) {
                UnaryOperator<@Nullable Object> asMap = other -> {
                    Object changed = other instanceof List<?> entries ? MapEntry.toMap(entries, map) : null;
                    return changed == null ? null : change.apply(changed);
                };
                found.add(new Field(path + "." + name, false, null, MapEntry.of(map), asMap));
                descend(path + "." + name, MapEntry.of(map), asMap);
                continue;
            }
            Type elements = shape.components[i].getGenericType() instanceof ParameterizedType list
                    ? list.getActualTypeArguments()[0]
                    : null;
            found.add(new Field(path + "." + name, shape.omittable(i), elements, attacked, change));
            descend(path + "." + name, attacked, change);
        }
    }

    private void protobuf(String path, com.google.protobuf.Message message, UnaryOperator<@Nullable Object> rebuild) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            Object value = Placeholders.filled(message, field);
            if (value instanceof ByteString bytes) {
                value = Protobuf.bytes(bytes);
            }
            UnaryOperator<@Nullable Object> change = other -> rebuild.apply(message.toBuilder()
                    .setField(field, other instanceof Bytes bytes ? Protobuf.string(bytes) : other)
                    .build());
            found.add(new Field(path + "." + field.getName(), false, null, value, change));
            descend(path + "." + field.getName(), value, change);
        }
    }

    /** Values for a message that the sender has no reason to send. */
    interface Values {
        /** Null when there is none. */
        @Nullable
        Object of(RecordComponent component);
    }

    /** A message of a kind that is drawn from all records of a sealed type; null when no such message can be built. */
    static @Nullable Object invented(Class<?> type, RandomSource random, Values values, Sealing sealing) {
        Class<?> chosen = type;
        while (chosen.isSealed()) {
            Class<?>[] kinds = chosen.getPermittedSubclasses();
            Arrays.sort(kinds, Comparator.comparing(Class::getName)); // their order depends on the compiler
            chosen = kinds[random.below(kinds.length)];
        }
        if (!chosen.isRecord() || chosen == Batch.class) {
            return null;
        }
        Shape shape = SHAPES.get(chosen);
        @Nullable Object[] contents = new Object[shape.components.length];
        for (int i = 0; i < contents.length; i++) {
            contents[i] = values.of(shape.components[i]);
            if (contents[i] == null && !shape.omittable(i)) {
                return null;
            }
        }
        Object built = shape.build(contents);
        return built == null ? null : sealing.seal(built, "");
    }

    /** The paths of all fields that messages of {@code type} can have; of a sealed type, those of all its records. */
    static SortedSet<String> paths(Class<?> type) {
        SortedSet<String> paths = new TreeSet<>();
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses()).forEach(message -> paths.addAll(paths(message)));
        } else {
            collect(type.getSimpleName(), type, paths);
        }
        return paths;
    }

    private static void collect(String path, Type type, SortedSet<String> paths) {
        if (type instanceof ParameterizedType map && map.getActualTypeArguments().length == 2) {
            paths.addAll(List.of(path + ".key", path + ".value"));
            collect(path + ".value", map.getActualTypeArguments()[1], paths);
        } else if (type == Configuration.class) {
            collect(path, ConfigurationContents.class, paths);
        } else if (type instanceof ParameterizedType list) {
            collect(path, list.getActualTypeArguments()[0], paths);
        } else if (type instanceof Class<?> known && known != Hash.class) {
            Class<?> described =
                    known == Batch.class ? BatchContents.class : known == Bundle.class ? BundleContents.class : known;
            if (described.isRecord()) {
                for (RecordComponent component : described.getRecordComponents()) {
                    paths.add(path + "." + component.getName());
                    collect(path + "." + component.getName(), component.getGenericType(), paths);
                }
            }
        }
    }

    /** The components of a record class, and its constructor. */
    private record Shape(RecordComponent[] components, Constructor<?> constructor) {
        static Shape of(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            try {
                Constructor<?> constructor = type.getDeclaredConstructor(
                        Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
                constructor.setAccessible(true);
                for (RecordComponent component : components) {
                    component.getAccessor().setAccessible(true);
                }
                return new Shape(components, constructor);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("a record without its constructor: " + type, e);
            }
        }

        @Nullable
        Object[] values(Object value) {
            try {
                @Nullable Object[] values = new Object[components.length];
                for (int i = 0; i < values.length; i++) {
                    values[i] = components[i].getAccessor().invoke(value);
                }
                return values;
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("a record that cannot be read: " + value, e);
            }
        }

        /** Null when the constructor refuses these values. */
        @Nullable
        Object build(@Nullable Object[] values) {
            try {
                return constructor.newInstance(values);
            } catch (InvocationTargetException | IllegalArgumentException e) {
                return null;
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("a record that cannot be built: " + constructor, e);
            }
        }

        boolean omittable(int component) {
            return components[component].getAnnotatedType().isAnnotationPresent(Nullable.class);
        }
    }
}
