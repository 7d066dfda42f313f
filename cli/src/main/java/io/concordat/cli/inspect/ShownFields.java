package io.concordat.cli.inspect;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.node.internal.json.Json;
import io.concordat.services.limiter.internal.BucketRules;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns the records and Protobuf messages of the built-in services into values for {@link Json}. */
final class ShownFields {
    /** The credentials in etcd's messages. A listing is passed around more freely than a data directory. */
    private static final Set<String> SECRET = Set.of("pass", "seal", "hash", "secret");

    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private ShownFields() {}

    /** Like a case of a user's sealed interface. */
    static Object named(Object record) {
        return Map.of(record.getClass().getSimpleName(), of(record));
    }

    static Object of(Object value) {
        if (value instanceof Bytes bytes) {
            return ShownBytes.textOrHex(bytes);
        } else if (value instanceof ByteString bytes) {
            return of(Protobuf.bytes(bytes));
        } else if (value instanceof List<?> list) {
            return list.stream().map(ShownFields::of).toList();
        } else if (value instanceof Message message) {
            return fields(message);
        }
        return value instanceof Record record ? components(record) : value;
    }

    static Map<String, Object> fields(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        message.getAllFields()
                .forEach((field, value) ->
                        fields.put(field.getName(), SECRET.contains(field.getName()) ? "(hidden)" : of(value)));
        return fields;
    }

    private static Map<String, Object> components(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component : COMPONENTS.get(record.getClass())) {
            try {
                Object value = component.getAccessor().invoke(record);
                if (value != null && !(value instanceof BucketRules)) {
                    fields.put(component.getName(), of(value));
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the records of the services are public", e);
            }
        }
        return fields;
    }
}
