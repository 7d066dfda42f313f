package io.concordat.records;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import io.concordat.bytes.Bytes;
import io.concordat.records.internal.quick.PrintedShape;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@code java.time} as ISO 8601 text, {@link Bytes} as a byte string, and bounded decimals. Jackson's time module is
 * not used: its output would then have to be the same in every version that a host program may choose.
 */
final class ScalarTypes extends SimpleModule {
    private static final long serialVersionUID = 1L;
    private static final int MAX_DECIMAL_SCALE = 1_000;

    static final List<PrintedShape<?>> TIMES = List.of(
            new PrintedShape<>(Instant.class, Instant::toString, Instant::parse),
            new PrintedShape<>(Duration.class, Duration::toString, Duration::parse),
            new PrintedShape<>(Period.class, Period::toString, Period::parse),
            new PrintedShape<>(LocalDate.class, LocalDate::toString, LocalDate::parse),
            new PrintedShape<>(LocalTime.class, LocalTime::toString, LocalTime::parse),
            new PrintedShape<>(LocalDateTime.class, LocalDateTime::toString, LocalDateTime::parse),
            new PrintedShape<>(OffsetTime.class, OffsetTime::toString, OffsetTime::parse),
            new PrintedShape<>(OffsetDateTime.class, OffsetDateTime::toString, OffsetDateTime::parse),
            new PrintedShape<>(ZonedDateTime.class, ZonedDateTime::toString, ScalarTypes::zoned),
            new PrintedShape<>(MonthDay.class, MonthDay::toString, MonthDay::parse),
            new PrintedShape<>(ZoneId.class, ZoneId::getId, ZoneId::of),
            new PrintedShape<>(ZoneOffset.class, ZoneOffset::getId, ZoneOffset::of),
            // These two cannot parse their own toString() for years after 9999.
            new PrintedShape<>(Year.class, Year::toString, year -> Year.of(Integer.parseInt(year))),
            new PrintedShape<>(
                    YearMonth.class, DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT)::format, YearMonth::parse));

    ScalarTypes() {
        TIMES.forEach(this::text);

        // JDK 19 has changed the digits that toString() gives for some numbers, such as 2e23.
        key(Double.class, number -> NumberOutput.toString(number, true), Double::valueOf);
        key(Float.class, number -> NumberOutput.toString(number, true), Float::valueOf);
        // The URI ends with a slash if the path is a directory on this host.
        write(Path.class, (path, out) -> out.writeString(path.toUri().toString().replaceFirst("(?<=[^/:])/$", "")));

        key(Bytes.class, Bytes::toHex, Bytes::fromHex);
        write(
                Bytes.class,
                (bytes, out) -> out.writeBinary(bytes.backingArray(), bytes.backingOffset(), bytes.length()));
        read(Bytes.class, (parser, context) -> Bytes.wrap(parser.getBinaryValue()));
        read(BigDecimal.class, (parser, context) -> {
            BigDecimal value = NumberDeserializers.BigDecimalDeserializer.instance.deserialize(parser, context);
            if (value != null) {
                InputLimits.checkScale(value, MAX_DECIMAL_SCALE);
            }
            return value;
        });
    }

    /** {@link ZonedDateTime#parse} does not read every zone id in every JDK. */
    private static ZonedDateTime zoned(String text) {
        int zone = text.indexOf('[');
        return zone < 0 || !text.endsWith("]")
                ? OffsetDateTime.parse(text).toZonedDateTime()
                : OffsetDateTime.parse(text.substring(0, zone))
                        .atZoneSameInstant(ZoneId.of(text.substring(zone + 1, text.length() - 1)));
    }

    private <T> void text(PrintedShape<T> form) {
        Class<T> type = form.type();
        key(type, form.print(), form.parse());
        write(type, (value, out) -> out.writeString(form.print().apply(value)));
        read(
                type,
                (parser, context) -> parser.hasToken(JsonToken.VALUE_STRING)
                        ? form.parse().apply(parser.getText())
                        : type.cast(context.handleUnexpectedToken(type, parser)));
    }

    private <T> void key(Class<T> type, Function<T, String> print, Function<String, T> parse) {
        addKeySerializer(type, new JsonSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator out, SerializerProvider provider) throws IOException {
                out.writeFieldName(print.apply(key));
            }
        });
        addKeyDeserializer(type, new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return parse.apply(key);
            }
        });
    }

    private <T> void write(Class<T> type, Writer<T> writer) {
        addSerializer(type, new StdScalarSerializer<T>(type) {
            private static final long serialVersionUID = 1L;

            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                writer.write(value, out);
            }
        });
    }

    private <T> void read(Class<T> type, Reader<T> reader) {
        addDeserializer(type, new StdScalarDeserializer<T>(type) {
            private static final long serialVersionUID = 1L;

            @Override
            public @Nullable T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                return reader.read(parser, context);
            }
        });
    }

    private interface Writer<T> {
        void write(T value, JsonGenerator out) throws IOException;
    }

    private interface Reader<T> {
        @Nullable
        T read(JsonParser parser, DeserializationContext context) throws IOException;
    }
}
