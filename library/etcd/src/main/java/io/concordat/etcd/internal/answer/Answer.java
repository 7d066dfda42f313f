package io.concordat.etcd.internal.answer;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A response that takes little heap of its own: its keys and values are those of a view of the store, and a long list
 * is read from that view each time it is needed.
 *
 * @param head all fields but the list
 * @param list null if {@code head} is the whole response
 * @param workspace the heap that reading the list takes, as for sorting it
 * @param ofWrite whether the request has changed the store, so that it must not be called refused
 */
public record Answer(Message head, @Nullable Items list, long workspace, boolean ofWrite) {
    /** A list of up to so many entries is cheaper to build than to read twice. */
    public static final int FEW = 4;

    private static final int HEADER_FIELD = 1;

    /** {@code values} gives the same each time: what the field holds, or answers in place of its messages. */
    public record Items(FieldDescriptor field, Supplier<Cursor<?>> values) {}

    public static Answer of(Message whole) {
        return new Answer(whole, null, 0, false);
    }

    /** {@code count}: how many values there are. A short list is read at once. */
    public static Answer listing(Message head, int field, long count, Supplier<Cursor<?>> values) {
        Answer answer = new Answer(head, items(head, field, values), 0, false);
        return count > FEW ? answer : of(count == 0 ? head : answer.whole());
    }

    /** {@code head} with other answers in one of its fields. */
    public static Answer around(Message head, int field, List<Answer> inner) {
        long workspace = inner.stream().mapToLong(Answer::workspace).max().orElse(0);
        Answer answer = new Answer(head, items(head, field, () -> Cursor.of(inner)), workspace, false);
        return inner.stream().allMatch(each -> each.list == null) ? of(answer.whole()) : answer;
    }

    private static Items items(Message head, int field, Supplier<Cursor<?>> values) {
        return new Items(head.getDescriptorForType().findFieldByNumber(field), values);
    }

    public Answer needing(long bytes) {
        return list == null ? this : new Answer(head, list, bytes, ofWrite);
    }

    public Answer afterWrite() {
        return new Answer(head, list, workspace, true);
    }

    /** All responses of etcd's API have their header in the same field. */
    public Answer withHeader(Message header) {
        FieldDescriptor field = head.getDescriptorForType().findFieldByNumber(HEADER_FIELD);
        return new Answer(head.toBuilder().setField(field, header).build(), list, workspace, ofWrite);
    }

    /** Builds the whole response in the heap. Only for one that is known to be short. */
    public Message whole() {
        if (list == null) {
            return head;
        }
        FieldDescriptor field = list.field();
        Message.Builder all = head.toBuilder();
        list.values().get().forEach(value -> {
            Object built = value instanceof Answer inner ? inner.whole() : value;
            if (field.isRepeated()) {
                all.addRepeatedField(field, built);
            } else {
                all.setField(field, built);
            }
        });
        return all.build();
    }

    /** The values of one field; none if it has its default. */
    Cursor<?> values(FieldDescriptor field) {
        if (list != null && list.field().equals(field)) {
            return list.values().get();
        } else if (field.isRepeated()) {
            return Cursor.of((List<?>) head.getField(field));
        }
        return head.hasField(field) ? Cursor.of(List.of(head.getField(field))) : () -> null;
    }

    /** A value of a field that holds messages. */
    static Answer inField(Object value) {
        return value instanceof Answer answer ? answer : of((Message) value);
    }
}
