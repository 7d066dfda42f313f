package io.concordat.simulation.internal.byzantine;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.concordat.bytes.Bytes;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An empty list or map has nothing to change, and some are empty in every simulated run. So the adversary attacks it as
 * if it held one blank element. Lists of records are left out, because they grow by records of earlier messages.
 */
final class Placeholders {
    private static final Map<Type, Object> BLANKS =
            Map.of(String.class, "", Integer.class, 0, Long.class, 0L, Bytes.class, Bytes.EMPTY);

    private Placeholders() {}

    /** What to attack in place of {@code value}, a component of a record. */
    static @Nullable Object filled(@Nullable Object value, Type type) {
        boolean empty =
                (value instanceof List<?> list && list.isEmpty()) || (value instanceof Map<?, ?> map && map.isEmpty());
        Object blank = empty ? blank(type) : null;
        return blank == null ? value : blank;
    }

    /** What to attack in place of this field. */
    static Object filled(Message message, FieldDescriptor field) {
        boolean empty = field.isRepeated() && message.getRepeatedFieldCount(field) == 0;
        if (empty && field.isMapField()) {
            return List.of(message.toBuilder().newBuilderForField(field).build());
        }
        return empty && field.getJavaType() == FieldDescriptor.JavaType.LONG ? List.of(0L) : message.getField(field);
    }

    private static @Nullable Object blank(Type type) {
        if (!(type instanceof ParameterizedType collection)) {
            return BLANKS.get(type);
        }
        Type[] parts = collection.getActualTypeArguments();
        Object first = blank(parts[0]);
        Object last = blank(parts[parts.length - 1]);
        if (first == null || last == null) {
            return null;
        }
        return parts.length == 2 ? new TreeMap<>(Map.of(first, last)) : List.of(first);
    }
}
