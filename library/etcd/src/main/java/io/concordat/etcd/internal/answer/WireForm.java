package io.concordat.etcd.internal.answer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Answers in the binary encoding of Protobuf. */
public final class WireForm {
    /** A longer message is taken apart, so that its values need no copy. */
    private static final int COPIED_BYTES = 512;

    private WireForm() {}

    public static Piece of(Answer answer) {
        if (answer.list() == null && answer.head().getSerializedSize() <= COPIED_BYTES) {
            return new Piece.Raw(answer.head().toByteString());
        }
        return new Piece.Sequence(() -> Cursor.<FieldDescriptor>of(
                        answer.head().getDescriptorForType().getFields())
                .map(field -> new Piece.Sequence(() -> answer.values(field).map(one -> field(answer, field, one)))));
    }

    /** As {@code of(answer).length()}, but it encodes nothing, and reads each list once however deep it is nested. */
    public static long length(Answer answer) {
        long length = answer.head().getSerializedSize();
        Answer.Items list = answer.list();
        if (list != null) {
            Cursor<?> values = list.values().get();
            for (Object value = values.next(); value != null; value = values.next()) {
                long inner = value instanceof ByteString bytes ? bytes.size() : length(Answer.inField(value));
                length += prefixLength(list.field(), inner) + inner;
            }
        }
        return length;
    }

    private static Piece field(Answer outer, FieldDescriptor field, Object value) {
        if (value instanceof ByteString bytes) {
            return Piece.all(prefix(field, bytes.size()), new Piece.Raw(bytes));
        } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
            Answer inner = Answer.inField(value);
            return Piece.all(prefix(field, length(inner)), of(inner));
        }
        Message.Builder alone = outer.head().newBuilderForType();
        return new Piece.Raw((field.isRepeated() ? alone.addRepeatedField(field, value) : alone.setField(field, value))
                .build()
                .toByteString());
    }

    private static int prefixLength(FieldDescriptor field, long length) {
        return CodedOutputStream.computeTagSize(field.getNumber()) + CodedOutputStream.computeUInt64SizeNoTag(length);
    }

    private static Piece prefix(FieldDescriptor field, long length) {
        return new Piece.Raw(tagged(field, WireFormat.WIRETYPE_LENGTH_DELIMITED, length));
    }

    /** A field's tag and one number: the value of the field, or the length of what follows. */
    public static ByteString tagged(FieldDescriptor field, int wireType, long number) {
        byte[] bytes = new byte[prefixLength(field, number)];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            out.writeTag(field.getNumber(), wireType);
            out.writeUInt64NoTag(number);
        } catch (IOException e) {
            throw new UncheckedIOException("the array has the computed length", e);
        }
        return UnsafeByteOperations.unsafeWrap(bytes);
    }
}
