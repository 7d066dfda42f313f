package io.concordat.etcd.internal.exchange;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.concordat.etcd.internal.answer.WireForm;
import io.concordat.etcd.internal.state.EtcdException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON as the gateway of etcd 3.5 does. Protobuf's own reader cannot skip unknown fields without also skipping
 * unknown names of enums, and it builds a tree of the whole body. The result is the binary encoding, whose cost in the
 * heap is known before it is parsed.
 */
public final class JsonRequests {
    /** The maximum depth of fields that are read. Protobuf parses no deeper. */
    private static final int MAX_DEPTH = 100;

    private static final int MAX_QUOTED_CHARS = 200;
    private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9]\\d{0,19})");
    private static final JsonFactory SYNTAX = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(10_000)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final JsonParser tokens;

    private JsonRequests(JsonParser tokens) {
        this.tokens = tokens;
    }

    /**
     * Passes on the requests of a body while {@code wantsNext} says so. An empty body is one empty request. As in etcd,
     * only the first one is refused if it is wrong; a later wrong one is the end.
     */
    public static void read(byte[] body, int length, Descriptor type, Predicate<ByteString> wantsNext) {
        try (JsonParser tokens = SYNTAX.createParser(
                new InputStreamReader(new ByteArrayInputStream(body, 0, length), StandardCharsets.UTF_8))) {
            JsonRequests reader = new JsonRequests(tokens);
            ByteString request = tokens.nextToken() == null ? ByteString.EMPTY : reader.message(type, 0);
            while (request != null && wantsNext.test(request)) {
                request = reader.later(type);
            }
        } catch (IOException e) {
            throw invalid("invalid JSON: "
                    + (e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage()));
        }
    }

    private @Nullable ByteString later(Descriptor type) {
        try {
            return tokens.nextToken() == null ? null : message(type, 0);
        } catch (IOException | EtcdException e) {
            return null;
        }
    }

    private ByteString message(Descriptor type, int depth) throws IOException {
        if (depth == 0 && tokens.hasToken(JsonToken.VALUE_NULL)) {
            return ByteString.EMPTY;
        } else if (!tokens.isExpectedStartObjectToken()) {
            throw invalid("expected a JSON object for " + type.getName());
        } else if (depth >= MAX_DEPTH) {
            throw invalid("the request is nested too deeply");
        }
        ByteString[] fields = new ByteString[type.getFields().size()];
        Arrays.fill(fields, ByteString.EMPTY);
        boolean[] inCamelCase = new boolean[fields.length];
        for (String name = tokens.nextFieldName(); name != null; name = tokens.nextFieldName()) {
            tokens.nextToken();
            FieldDescriptor field = named(type, name);
            // The last of equal names counts, and a name in camel case before the field's own.
            boolean camel = field != null && name.equals(field.getJsonName());
            if (field == null || (inCamelCase[field.getIndex()] && !camel)) {
                tokens.skipChildren();
            } else {
                inCamelCase[field.getIndex()] = camel;
                fields[field.getIndex()] = field(field, depth);
            }
        }
        for (OneofDescriptor choice : type.getOneofs()) {
            // etcd takes one of them at random.
            if (choice.getFields().stream()
                            .filter(field -> !fields[field.getIndex()].isEmpty())
                            .count()
                    > 1) {
                throw invalid("more than one field of " + choice.getName() + " is set");
            }
        }
        return ByteString.copyFrom(Arrays.asList(fields));
    }

    private static @Nullable FieldDescriptor named(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
                return field;
            }
        }
        return null;
    }

    private ByteString field(FieldDescriptor field, int depth) throws IOException {
        if (tokens.hasToken(JsonToken.VALUE_NULL)) {
            return ByteString.EMPTY;
        } else if (!field.isRepeated()) {
            return value(field, depth);
        } else if (!tokens.isExpectedStartArrayToken()) {
            throw wrong(field, "a list");
        }
        ByteString.Output all = ByteString.newOutput();
        while (tokens.nextToken() != JsonToken.END_ARRAY) {
            value(field, depth).writeTo(all);
        }
        return all.toByteString();
    }

    private ByteString value(FieldDescriptor field, int depth) throws IOException {
        return switch (field.getType()) {
            case MESSAGE -> delimited(field, message(field.getMessageType(), depth + 1));
            case BYTES -> delimited(field, tokens.isExpectedStartArrayToken() ? listedBytes(field) : base64(field));
            case STRING -> delimited(field, ByteString.copyFromUtf8(string(field, "a string")));
            case BOOL -> {
                if (!tokens.currentToken().isBoolean()) {
                    throw wrong(field, "true or false");
                }
                yield number(field, tokens.getBooleanValue() ? 1 : 0);
            }
            case ENUM -> number(field, tokens.hasToken(JsonToken.VALUE_STRING) ? enumValue(field) : integer(field));
            default -> number(field, integer(field));
        };
    }

    private String string(FieldDescriptor field, String expected) throws IOException {
        if (!tokens.hasToken(JsonToken.VALUE_STRING)) {
            throw wrong(field, expected);
        }
        return tokens.getText();
    }

    /** Line ends are skipped, because the program {@code base64} writes them. */
    private ByteString base64(FieldDescriptor field) throws IOException {
        String expected = "base64 with padding";
        String text = string(field, expected).replace("\n", "").replace("\r", "");
        if (text.length() % 4 != 0) {
            throw wrong(field, expected);
        }
        try {
            return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw wrong(field, expected);
        }
    }

    private ByteString listedBytes(FieldDescriptor field) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        while (tokens.nextToken() != JsonToken.END_ARRAY) {
            if (!tokens.hasToken(JsonToken.VALUE_NUMBER_INT) || tokens.getIntValue() >>> Byte.SIZE != 0) {
                throw wrong(field, "numbers from 0 to 255");
            }
            bytes.write(tokens.getIntValue());
        }
        return bytes.toByteString();
    }

    private long enumValue(FieldDescriptor field) throws IOException {
        EnumValueDescriptor known = field.getEnumType().findValueByName(tokens.getText());
        if (known == null) {
            throw invalid("unknown value \"" + tokens.getText() + "\" for enum "
                    + field.getEnumType().getFullName().replaceAll("(?<=\\.\\w{1,99})\\.", "_"));
        }
        return known.getNumber();
    }

    private long integer(FieldDescriptor field) throws IOException {
        boolean quoted = tokens.hasToken(JsonToken.VALUE_STRING);
        String text = quoted || tokens.hasToken(JsonToken.VALUE_NUMBER_INT)
                ? tokens.getText().strip()
                : "";
        if (quoted && text.equals("null")) {
            return 0;
        } else if (!INTEGER.matcher(text).matches()) {
            throw wrong(field, "a whole number");
        }
        try {
            return switch (field.getType()) {
                case INT64 -> Long.parseLong(text);
                case UINT64 -> Long.parseUnsignedLong(text);
                case UINT32 -> Integer.toUnsignedLong(Integer.parseUnsignedInt(text));
                default -> Integer.parseInt(text);
            };
        } catch (NumberFormatException e) {
            throw wrong(field, "a number within its range");
        }
    }

    private static ByteString number(FieldDescriptor field, long value) {
        return WireForm.tagged(field, WireFormat.WIRETYPE_VARINT, value);
    }

    private static ByteString delimited(FieldDescriptor field, ByteString content) {
        return WireForm.tagged(field, WireFormat.WIRETYPE_LENGTH_DELIMITED, content.size())
                .concat(content);
    }

    private static EtcdException wrong(FieldDescriptor field, String expected) {
        return invalid("expected " + expected + " in the field " + field.getName());
    }

    private static EtcdException invalid(String text) {
        return new EtcdException(
                EtcdException.INVALID_ARGUMENT, text.substring(0, Math.min(text.length(), MAX_QUOTED_CHARS)));
    }
}
