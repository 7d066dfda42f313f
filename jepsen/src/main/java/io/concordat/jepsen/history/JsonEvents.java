package io.concordat.jepsen.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import io.concordat.jepsen.history.internal.SafeText;
import java.io.IOException;
import java.io.Reader;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads Jepsen's maps as JSON objects: in one array, or one after another. Names in objects become keywords. */
final class JsonEvents {
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    // The array and the event come on top of a value.
                    .maxNestingDepth(ReadLimits.DEPTH + 2)
                    .maxNumberLength(ReadLimits.NUMBER_CHARACTERS)
                    .maxStringLength(ReadLimits.LINE_CHARACTERS)
                    .build())
            .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .build();

    private final JsonParser in;
    private final QuotingReader source;
    private long bytes;

    private JsonEvents(JsonParser in, QuotingReader source) {
        this.in = in;
        this.source = source;
    }

    static void read(Reader text, EventCollector events) throws IOException {
        QuotingReader source = new QuotingReader(text);
        try (JsonParser in = JSON.createParser(source)) {
            JsonEvents reader = new JsonEvents(in, source);
            try {
                reader.readAll(events);
            } catch (JsonProcessingException e) {
                throw reader.expected("JSON within the limits: " + SafeText.excerpt(e.getOriginalMessage()));
            } catch (NumberFormatException | ArithmeticException e) {
                throw reader.expected("a number with a smaller exponent");
            }
        }
    }

    private void readAll(EventCollector events) throws IOException {
        if (in.nextToken() == JsonToken.START_ARRAY) {
            while (in.nextToken() != JsonToken.END_ARRAY) {
                event(events);
            }
            if (in.nextToken() != null) {
                throw expected("the end of the file after the end of the history");
            }
        } else {
            do {
                event(events);
            } while (in.nextToken() != null);
        }
    }

    private void event(EventCollector events) throws IOException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            throw expected("an operation, which is an object");
        }
        long line = in.currentLocation().getLineNr();
        bytes = 0;
        Map<String, @Nullable Object> fields = new HashMap<>();
        Map<String, String> texts = new HashMap<>();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            String name = EventCollector.name(in.currentName());
            in.nextToken();
            if (EventCollector.QUOTED.contains(name)) {
                source.begin(in.currentTokenLocation().getCharOffset());
                fields.put(name, value());
                texts.put(name, source.textUntil(in.currentLocation().getCharOffset()));
            } else if (EventCollector.FIELDS.contains(name)) {
                fields.put(name, value());
            } else {
                if (EventCollector.isMisspelled(name)) {
                    fields.put(name, null);
                }
                in.skipChildren();
            }
        }
        if (events.isOfClient(fields)) {
            events.accept(fields, texts, line);
        }
    }

    private @Nullable Object value() throws IOException {
        countToken();
        return switch (in.currentToken()) {
            case START_ARRAY -> {
                List<@Nullable Object> elements = new ArrayList<>(4);
                while (in.nextToken() != JsonToken.END_ARRAY) {
                    elements.add(value());
                }
                yield Collections.unmodifiableList(elements);
            }
            case START_OBJECT -> {
                Map<Keyword, @Nullable Object> entries = new LinkedHashMap<>();
                while (in.nextToken() != JsonToken.END_OBJECT) {
                    countToken();
                    Keyword name = Keyword.of(text());
                    in.nextToken();
                    entries.put(name, value());
                }
                yield Collections.unmodifiableMap(entries);
            }
            case VALUE_NUMBER_INT -> EdnNumbers.integer(in.getBigIntegerValue());
            case VALUE_NUMBER_FLOAT -> in.isNaN() ? Double.valueOf(in.getDoubleValue()) : decimal(in.getDecimalValue());
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_NULL -> null;
            default -> text();
        };
    }

    /** JSON has one kind of number, so 1.0 is 1. A fraction is a double, as in EDN, unless that loses digits. */
    private static Object decimal(BigDecimal written) {
        BigDecimal exact = written.stripTrailingZeros();
        if (exact.scale() <= 0 && exact.scale() > -ReadLimits.NUMBER_CHARACTERS) {
            return EdnNumbers.integer(exact.toBigInteger());
        }
        double near = exact.doubleValue();
        return Double.isFinite(near) && BigDecimal.valueOf(near).compareTo(exact) == 0 ? Double.valueOf(near) : exact;
    }

    private String text() throws IOException {
        return Lines.intact(in.getText(), in.currentLocation().getLineNr());
    }

    private void countToken() throws IOException {
        bytes += ReadLimits.VALUE_BYTES + 2L * in.getTextLength();
        if (bytes > ReadLimits.EVENT_BYTES) {
            throw expected("a value that fits into " + ReadLimits.heapAdvice());
        }
    }

    private MalformedHistoryException expected(String what) {
        return new MalformedHistoryException("line " + in.currentLocation().getLineNr() + ": expected " + what);
    }
}
