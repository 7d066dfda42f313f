package io.concordat.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.PrimitiveArrayDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.records.internal.cbor.IrregularInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Jackson converts an item that does not have the declared type, such as text to a number, and its versions differ in
 * the details. These rules allow the conversions on which all agree. They change only with an engine revision.
 */
final class Conversions extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    /** As Java prints numbers, because annotations can make Jackson write them as text. */
    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,3})?|NaN|-?Infinity");

    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Jackson reads longer decimals with another algorithm, which has changed several times. */
    private static final int MAX_NUMBER_CHARS = 499;

    private Conversions() {}

    static SimpleModule module() {
        SimpleModule module = new SimpleModule("conversions").setDeserializerModifier(new Conversions());
        // Jackson 2.14 lets no modifier see these.
        List.of(short[].class, int[].class, long[].class, float[].class, double[].class)
                .forEach(array -> addArray(module, array));
        return module;
    }

    @SuppressWarnings("unchecked") // The deserializer is the one for this type.
    private static <T> void addArray(SimpleModule module, Class<T> array) {
        JsonDeserializer<?> standard = PrimitiveArrayDeserializers.forType(array.getComponentType());
        module.addDeserializer(array, (JsonDeserializer<T>) new CheckedTokens(standard, Conversions::toNumbers));
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> standard) {
        Class<?> type = bean.getBeanClass();
        if (type == BigInteger.class || type == BigDecimal.class) {
            return new CheckedTokens(new CheckedTokens(standard, Conversions::toNumber), new NoFloat());
        } else if (isNumber(type)) {
            return new CheckedTokens(standard, Conversions::toNumber);
        } else if (type == String.class) {
            return new CheckedTokens(standard, Conversions::toText);
        }
        return type == UUID.class ? new CheckedTokens(standard, Conversions::toUuid) : standard;
    }

    /** Annotations can give the constants any names. Without them, Jackson takes other text for a position. */
    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config, JavaType type, BeanDescription bean, JsonDeserializer<?> standard) {
        if (Classes.hasJacksonAnnotations(type.getRawClass())) {
            return standard;
        }
        return new CheckedTokens(
                standard,
                item -> require(
                        !item.hasToken(JsonToken.VALUE_STRING) || isName(item.getText()),
                        "an enum constant is not given by its name"));
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
            DeserializationConfig config, JavaType type, KeyDeserializer standard) {
        if (type.hasRawClass(BigInteger.class)) {
            return new BigNumberKeys(BigInteger::new);
        } else if (type.hasRawClass(BigDecimal.class)) {
            return new BigNumberKeys(BigDecimal::new);
        } else if (!isNumber(type.getRawClass())) {
            return standard;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                checkNumber(key);
                return standard.deserializeKey(key, context);
            }
        };
    }

    private static boolean isName(String text) {
        return !text.isEmpty() && text.charAt(0) > ' ' && "+-0123456789".indexOf(text.charAt(0)) < 0;
    }

    private static boolean isNumber(Class<?> type) {
        return type.isPrimitive()
                ? type != boolean.class && type != char.class
                : Classes.inJdk(type) && Number.class.isAssignableFrom(type);
    }

    private static void toNumber(JsonParser item) throws IOException {
        if (item.hasToken(JsonToken.VALUE_STRING)) {
            checkNumber(item.getText());
        }
    }

    /** Jackson converts a float through its digits, which Java 19 has changed for numbers such as 2e23. */
    private static final class NoFloat implements CheckedTokens.Rule {
        @Override
        public void check(JsonParser item) throws IOException {
            require(
                    !item.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                            || item.getNumberType() == JsonParser.NumberType.BIG_DECIMAL,
                    "a big number is given as a float; send an integer, a decimal fraction or text");
        }

        @Override
        public int since() {
            return Revisions.WHOLE_REQUESTS;
        }
    }

    private static void toNumbers(JsonParser item) throws IrregularInput {
        JsonToken token = item.currentToken();
        require(
                token == JsonToken.START_ARRAY || token == JsonToken.END_ARRAY || token.isNumeric(),
                "an array of numbers is given as something else");
    }

    private static void checkNumber(String text) throws IrregularInput {
        require(
                text.length() <= MAX_NUMBER_CHARS && NUMBER.matcher(text).matches(),
                "a number is given as text in an unusual form");
    }

    /** The digits of a fraction depend on the JDK. Jackson 2.14 misreads numbers in a list of strings. */
    private static void toText(JsonParser item) throws IrregularInput {
        require(
                item.hasToken(JsonToken.VALUE_STRING)
                        || !(item.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                                || item.getParsingContext().inArray()),
                "a string is given as something other than text");
    }

    private static void toUuid(JsonParser item) throws IOException {
        require(
                !item.hasToken(JsonToken.VALUE_STRING)
                        || UUID_TEXT.matcher(item.getText()).matches(),
                "a UUID is given as text in an unusual form");
    }

    private static void require(boolean holds, String otherwise) throws IrregularInput {
        if (!holds) {
            throw new IrregularInput(otherwise);
        }
    }
}
