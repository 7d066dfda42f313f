package io.concordat.cli.inspect;

import io.concordat.node.internal.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A row for people: what the machine has decoded replaces what was guessed, and long values are shortened. */
final class ReadableRow {
    /** The field of a row that holds its other fields as the machine's codecs read them. */
    static final String DECODED = "decoded";

    private static final int MAX_CHARS = 160;
    private static final int KEPT_CHARS = 80;
    private static final int MAX_ELEMENTS = 20;
    private static final int MAX_FIELDS = 100;

    final Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    private boolean shortened;

    ReadableRow(Map<String, ?> row) {
        Map<?, ?> decoded = row.get(DECODED) instanceof Map<?, ?> found ? found : Map.of();
        for (String name : row.keySet()) {
            if (!name.equals(DECODED)) {
                fields.put(name, brief(decoded.containsKey(name) ? decoded.get(name) : row.get(name)));
            }
        }
    }

    boolean isShortened() {
        return shortened;
    }

    /** The JSON of a field, which may be null. */
    static String json(@Nullable Object value) {
        return value == null ? "null" : Json.of(value);
    }

    /** Each part is shortened by itself, so that a long document does not hide the name after it. */
    private @Nullable Object brief(@Nullable Object value) {
        if (value instanceof String text && text.length() > MAX_CHARS) {
            int kept = Character.isLowSurrogate(text.charAt(KEPT_CHARS)) ? KEPT_CHARS + 1 : KEPT_CHARS;
            return text.substring(0, kept) + more(text.length() - kept, "characters");
        } else if (value instanceof List<?> list) {
            List<@Nullable Object> elements = new ArrayList<>();
            list.stream().limit(MAX_ELEMENTS).forEach(element -> elements.add(brief(element)));
            if (list.size() > MAX_ELEMENTS) {
                elements.add(more(list.size() - MAX_ELEMENTS, "elements"));
            }
            return elements;
        } else if (value instanceof Map<?, ?> map) {
            Map<Object, @Nullable Object> kept = new LinkedHashMap<>();
            map.entrySet().stream()
                    .limit(MAX_FIELDS)
                    .forEach(field -> kept.put(field.getKey(), brief(field.getValue())));
            if (map.size() > MAX_FIELDS) {
                kept.put("…", more(map.size() - MAX_FIELDS, "entries"));
            }
            return kept;
        }
        return value;
    }

    private String more(int count, String unit) {
        shortened = true;
        return "… (" + count + " more " + unit + ")";
    }
}
