package io.concordat.etcd.internal.answer;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.ArrayList;
import java.util.List;

/** Answers as etcd's gateway writes them: fields under their own names, without defaults, 64-bit numbers in quotes. */
public final class JsonForm {
    private static final Piece COMMA = Piece.text(",");

    private final List<Piece> pieces = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    private JsonForm() {}

    public static Piece of(Answer answer) {
        JsonForm form = new JsonForm();
        form.object(answer);
        return form.result();
    }

    public static String quoted(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
    }

    private void object(Answer answer) {
        text.append('{');
        String separator = "";
        for (FieldDescriptor field : answer.head().getDescriptorForType().getFields()) {
            Answer.Items list = answer.list();
            boolean listed = field.isRepeated() && list != null && list.field().equals(field);
            Object first = listed ? list : answer.values(field).next();
            if (first == null) {
                continue;
            }
            text.append(separator).append('"').append(field.getName()).append("\":");
            separator = ",";
            if (field.isRepeated()) {
                text.append('[');
                add(new Piece.Sequence(() -> elements(field, answer.values(field))));
                text.append(']');
            } else {
                value(field, first);
            }
        }
        text.append('}');
    }

    private static Cursor<Piece> elements(FieldDescriptor field, Cursor<?> values) {
        boolean[] begun = {false};
        return values.map(value -> {
            JsonForm form = new JsonForm();
            if (begun[0]) {
                form.pieces.add(COMMA);
            }
            begun[0] = true;
            form.value(field, value);
            return form.result();
        });
    }

    private void value(FieldDescriptor field, Object value) {
        switch (field.getType()) {
            case MESSAGE -> object(Answer.inField(value));
            case BYTES -> {
                text.append('"');
                add(new Piece.Base64Of((ByteString) value));
                text.append('"');
            }
            case STRING -> text.append(quoted((String) value));
            case ENUM -> text.append(quoted(((EnumValueDescriptor) value).getName()));
            case INT64 -> text.append('"').append((long) value).append('"');
            case UINT64 ->
                text.append('"').append(Long.toUnsignedString((long) value)).append('"');
            case UINT32 -> text.append(Integer.toUnsignedString((int) value));
            default -> text.append(value);
        }
    }

    private void add(Piece piece) {
        endText();
        pieces.add(piece);
    }

    private void endText() {
        pieces.add(Piece.text(text.toString()));
        text.setLength(0);
    }

    private Piece result() {
        endText();
        return new Piece.Sequence(() -> Cursor.of(pieces));
    }
}
